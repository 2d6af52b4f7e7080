/** What is wrong with a submission before any scenario runs. */
import type { BuildProblem } from '../../../results/report.ts';
import { plural } from '../../../results/text.ts';
import type { SourceLocation } from '../context.ts';

interface BuildProblemsProps {
  readonly problems: readonly BuildProblem[];
  /** Shows a place in the editor, if there is one. */
  readonly onLocate?: ((location: SourceLocation) => void) | undefined;
}

export function BuildProblems({ problems, onLocate }: BuildProblemsProps) {
  return (
    <div class="notice error problems" role="alert">
      <strong>The code does not build</strong>
      {problems.map(({ where, text, line, advice }) => {
        const [, file, number] = /^([^:]+):(\d+)/.exec(where) ?? [];
        return (
          <div key={where + text}>
            {onLocate && file ? (
              <button
                type="button"
                class="text-button"
                onClick={() => onLocate({ file, line: Number(number) })}
              >
                <code>{where}</code>
              </button>
            ) : (
              where && <code>{where}</code>
            )}{' '}
            {text}
            {line?.trim() && <pre>{line.trim()}</pre>}
            {advice && <p>{advice}</p>}
          </div>
        );
      })}
    </div>
  );
}

export function TypeErrors({ errors }: { readonly errors: readonly string[] }) {
  return errors.length === 0 ? null : (
    <details class="notice warning problems">
      <summary>{plural(errors.length, 'type error')}. The tests ran all the same.</summary>
      <pre>{errors.join('\n')}</pre>
    </details>
  );
}
