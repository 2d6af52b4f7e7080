/** The check of a student's specification against their own configuration: `lab tla check`. */
import { useState } from 'preact/hooks';
import type { AppBackend } from '../../backend.ts';
import { AsyncBoundary, useAsync } from '../loading.tsx';
import { StatusIcon } from '../status-icons.tsx';
import { TextDiagram } from './scenario-details.tsx';
import type { LabSession } from './session.ts';

interface ModelCheckProps {
  readonly lab: string;
  /** The specification, or its configuration. */
  readonly file: string;
  readonly check: NonNullable<AppBackend['checkModel']>;
  readonly session: LabSession;
  readonly onStop: () => void;
}

/** It checks once, when it appears, and stops when it disappears. */
export function ModelCheck({ lab, file, check, session, onStop }: ModelCheckProps) {
  const [distinctStates, onProgress] = useState(0);
  const state = useAsync(async (signal) => {
    const sources = await session.refresh();
    return { ...(await check(lab, file, { signal, onProgress })), code: sources?.code };
  }, []);
  const specification = file.replace(/\.cfg$/, '.tla');
  if (state.status === 'loading')
    return (
      <div class="actions">
        <button type="button" class="button" onClick={onStop}>
          Stop the check
        </button>
        <span class="muted">
          Checking {specification}…{' '}
          {distinctStates > 0 && `${distinctStates.toLocaleString('en-US')} states`}
        </span>
      </div>
    );
  return (
    <AsyncBoundary state={state}>
      {({ verdict, lines, code }) => (
        <section class="model-check" data-outdated={code !== session.code.value || undefined}>
          <h3>
            <StatusIcon kind={verdict} /> {specification}
            {code !== session.code.value && (
              <span class="muted">before your last edit. Press Check again.</span>
            )}
          </h3>
          <TextDiagram text={lines.join('\n')} />
        </section>
      )}
    </AsyncBoundary>
  );
}
