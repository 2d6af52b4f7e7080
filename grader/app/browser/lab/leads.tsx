/** The last hint of a failure: the lines that set failed runs apart from passed ones. */
import type { RunSelector } from '../../backend.ts';
import { useApp } from '../context.ts';
import { AsyncBoundary, useAsync } from '../loading.tsx';
import { BuildProblems } from './problems.tsx';
import { TextWithSourceLinks } from './source-links.tsx';

export function Leads({ lab, run }: { readonly lab: string; readonly run: RunSelector }) {
  const { backend } = useApp();
  const state = useAsync((signal) => backend.leads(lab, run, signal), []);
  return (
    <AsyncBoundary state={state} loadingText="Comparing failed and passed runs…">
      {(leads) =>
        leads.kind === 'problems' ? (
          <BuildProblems problems={leads.problems} />
        ) : (
          <pre class="text-drawing" style={{ whiteSpace: 'pre-wrap' }}>
            <TextWithSourceLinks text={leads.value.join('\n')} />
          </pre>
        )
      }
    </AsyncBoundary>
  );
}
