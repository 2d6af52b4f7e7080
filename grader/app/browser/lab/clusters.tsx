/**
 * The live tables of the clusters that `lab up` has started, as `lab status --follow` prints them.
 */
import { useEffect, useState } from 'preact/hooks';
import type { LiveCluster } from '../../backend.ts';
import type { LabSummary } from '../../course.ts';
import { useApp } from '../context.ts';
import { ErrorNotice, messageOf } from '../loading.tsx';

const REFRESH_INTERVAL_MS = 1000;

/** Shows the cluster of one lab, or without a lab all that are up. */
export function Clusters({ lab }: { readonly lab?: LabSummary }) {
  const { backend, progressError } = useApp();
  const [clusters, setClusters] = useState<readonly LiveCluster[]>([]);
  const [seenLabs, setSeenLabs] = useState<readonly string[]>([]);
  const [error, setError] = useState<string>();
  useEffect(() => {
    const listClusters = backend.clusters?.bind(backend);
    if (listClusters === undefined || (lab !== undefined && lab.kind !== 'servers' && !lab.isLive))
      return;
    let isMounted = true;
    const poll = async () => {
      while (isMounted) {
        try {
          const current = document.hidden ? undefined : await listClusters();
          if (current !== undefined) {
            setClusters(current);
            setSeenLabs((seen) => [...new Set([...seen, ...current.map((each) => each.lab)])]);
          }
          setError(undefined);
        } catch (reason) {
          // A stale table would look like a healthy cluster.
          setClusters([]);
          setError(messageOf(reason));
        }
        await new Promise((resolve) => setTimeout(resolve, REFRESH_INTERVAL_MS));
      }
    };
    poll();
    return () => {
      isMounted = false;
    };
  }, []);
  return (
    <>
      {seenLabs
        .filter((slug) => lab === undefined || slug === lab.slug)
        .map((slug) => {
          const cluster = clusters.find((each) => each.lab === slug);
          if (cluster !== undefined) return <ClusterTable key={slug} cluster={cluster} />;
          return (
            error === undefined && (
              <p key={slug} class="notice" role="status">
                The cluster of {slug} has ended, or does not answer.
              </p>
            )
          );
        })}
      {!progressError.value && <ErrorNotice message={error} />}
    </>
  );
}

function ClusterTable({
  cluster: { lab, scenario, nodes, writes },
}: {
  readonly cluster: LiveCluster;
}) {
  const columns = [...new Set(nodes.flatMap(({ figures }) => Object.keys(figures)))];
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must reach what scrolls
    <section class="cluster scrolls" aria-label={`Cluster of ${lab}`} tabIndex={0}>
      <h2>
        {lab} <span class="muted">{scenario}, live</span>
      </h2>
      <table>
        <thead>
          <tr>
            {['node', 'role', ...columns, 'remarks'].map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {nodes.map(({ name, role, figures, remarks }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>{role}</td>
              {columns.map((column) => (
                <td key={column}>{figures[column] ?? '–'}</td>
              ))}
              <td class="remarks">{remarks.join('; ')}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {writes && <p class="muted">{writes}</p>}
    </section>
  );
}
