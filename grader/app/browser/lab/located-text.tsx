/** Text in which a place in the code, such as `raft.ts:12`, leads to the editor, if there is one. */
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { SourceLocation } from '../context.ts';

export const LocateContext = createContext<((location: SourceLocation) => void) | undefined>(
  undefined,
);

/** A path with a folder belongs to another lab, which this editor does not have. */
const LOCATION = /((?<![\w./-])[\w.-]+\.ts:\d+(?::\d+)?)/;

export function LocatedText({ text }: { readonly text: string }) {
  const locate = useContext(LocateContext);
  if (locate === undefined) return <>{text}</>;
  const parts = text.split(LOCATION).map((part, i) => {
    if (i % 2 === 0) return part;
    const [file = '', line] = part.split(':');
    return (
      <button
        type="button"
        class="text-button"
        onClick={() => locate({ file, line: Number(line) })}
      >
        {part}
      </button>
    );
  });
  return <>{parts}</>;
}
