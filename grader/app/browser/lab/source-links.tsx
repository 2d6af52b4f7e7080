/**
 * Renders text with source locations, such as `raft.ts:12`, as links into the editor, if there is
 * one.
 */
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { hrefOf } from '../../routes.ts';
import type { SourceLocation } from '../context.ts';

export const GoToSourceContext = createContext<((location: SourceLocation) => void) | undefined>(
  undefined,
);

/** A line of this lab, or a file of another one, such as `../raft/raft.ts`, with or without a line. */
const LOCATION =
  /(?<![\w./-])((?:[\w-]+\/)*[\w.-]+\.(?:ts|tla|cfg)(?::\d+){1,2}|\.\.\/(?:[\w-]+\/)+[\w.-]+\.ts(?::\d+){0,2})/;

/** The address of a place that a run of `lab` names. It may be in a lab that this one builds on. */
export function hrefOfSource(lab: string, place: string): string {
  const [, otherLab, source] = /^\.\.\/([\w-]+)\/(.+)/.exec(place) ?? [];
  return hrefOf({ page: 'lab', lab: otherLab ?? lab, source: source ?? place });
}

export function parseLocation(text: string): SourceLocation {
  const [file = '', line] = text.split(':');
  return { file, line: Math.max(1, Number.parseInt(line ?? '', 10) || 1) };
}

export function TextWithSourceLinks({ text }: { readonly text: string }) {
  const goToSource = useContext(GoToSourceContext);
  const parts = text.split(LOCATION).map((part, i) => {
    if (i % 2 === 0) return part;
    if (part.startsWith('../')) return <a href={hrefOfSource('', part)}>{part}</a>;
    if (goToSource === undefined) return part;
    return (
      <button type="button" class="text-button" onClick={() => goToSource(parseLocation(part))}>
        {part}
      </button>
    );
  });
  return <>{parts}</>;
}
