/** Shows a submission's build errors and warnings. */
import type { BuildProblem } from '../../../results/report.ts';
import { plural } from '../../../results/text.ts';
import { TextWithSourceLinks } from './source-links.tsx';

interface BuildProblemsProps {
  readonly problems: readonly BuildProblem[];
  /** The code has been edited since, and may build now. */
  readonly isOutdated?: boolean | undefined;
}

export function BuildProblems({ problems, isOutdated }: BuildProblemsProps) {
  return (
    <div class={isOutdated ? 'notice problems' : 'notice error problems'} role="alert">
      <strong>
        {isOutdated ? 'Before your last edit, the code did not build' : 'The code does not build'}
      </strong>
      {problems.map(({ where, text, line, advice }) => (
        <div key={where + text}>
          <code>
            <TextWithSourceLinks text={where} />
          </code>{' '}
          {text}
          {line?.trim() && <pre>{line.trim()}</pre>}
          {advice && <p>{advice}</p>}
        </div>
      ))}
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

export function SkippedImports({ warnings }: { readonly warnings: readonly string[] }) {
  return warnings.length === 0 ? null : (
    <div class="notice warning problems" role="alert">
      <strong>Grading leaves out {plural(warnings.length, 'imported file')}</strong>
      {warnings.map((warning) => (
        <p key={warning}>{warning}</p>
      ))}
      <p>Update the imports too. As it is, this earns 0 points when it is handed in.</p>
    </div>
  );
}
