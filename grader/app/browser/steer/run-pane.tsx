/** The run so far: the lab's picture of its state, above the diagram of its events. */
import { useState } from 'preact/hooks';
import { pictureAt } from '../../../viewer/run/browser/frames.ts';
import type { RunPageData } from '../../../viewer/run/data.ts';
import { RunDiagram, StatePicture } from '../viewer.tsx';

export function RunPane({ data }: { readonly data: RunPageData }) {
  const [selection, setSelection] = useState<{ data: RunPageData; event: number }>();
  const selected = selection?.data === data ? selection.event : data.start;
  const picture = pictureAt(data.frames, selected);
  return (
    <section class="steer-run" aria-label="The run so far" tabIndex={-1}>
      {data.frames && (
        <div class="steer-picture">
          <StatePicture picture={picture} />
        </div>
      )}
      <div class="steer-diagram">
        <RunDiagram
          data={data}
          selected={selected}
          onSelect={(event) => setSelection({ data, event })}
        />
      </div>
    </section>
  );
}
