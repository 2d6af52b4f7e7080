/** Says what is steered, and lets the student choose another part or size. */
import { seconds } from '../../../results/text.ts';
import { formatSize } from '../../../steering/format.ts';
import type { SteeringStart } from '../../../steering/start.ts';
import { hrefOf, type SteeringOptions } from '../../routes.ts';
import type { SteeringProps } from '../context.ts';

interface SetupBarProps extends Omit<SteeringProps, 'revision'> {
  readonly initialSetup: SteeringStart;
}

export function SetupBar({
  lab,
  run,
  start = {},
  initialSetup: { script, setups },
}: SetupBarProps) {
  const { solution, mutant } = start;
  const emptyClusterHref = (options: SteeringOptions) =>
    hrefOf({ page: 'steer', lab: lab.slug, start: { solution, mutant, ...options } });
  const setup = setups.find(({ id }) => id === script.basedOn);
  const program = mutant ? `the planted bug ${mutant}` : solution ? 'the reference' : 'your nodes';
  return (
    <div class="steer-bar">
      <a class="button quiet" href={hrefOf({ page: 'lab', lab: lab.slug })}>
        ← Back to the lab
      </a>
      <h1>Steer {program}</h1>
      {run !== undefined || setup === undefined ? (
        <>
          <span class="muted">
            {run?.scenario} with seed {script.seed}
            {script.from && `, from ${seconds(script.from.atMs)}`}
          </span>
          {run && (
            <a
              href={hrefOf({ page: 'run', lab: lab.slug, run })}
              hidden={Boolean(solution || mutant)}
            >
              Choose another event
            </a>
          )}
          <a href={emptyClusterHref({})}>Begin with an empty cluster</a>
        </>
      ) : (
        <>
          <label>
            Rules of
            <select
              value={setup.id}
              onChange={({ currentTarget }) =>
                location.assign(emptyClusterHref({ part: currentTarget.value }))
              }
            >
              {setups.map(({ id, part, title }) => (
                <option key={id} value={id}>
                  part {part}: {title}
                </option>
              ))}
            </select>
          </label>
          <label>
            Nodes
            <select
              value={formatSize(script.nodes ?? 0)}
              onChange={({ currentTarget }) =>
                location.assign(emptyClusterHref({ part: setup.id, nodes: currentTarget.value }))
              }
            >
              {setup.sizes.toSorted().map((size) => (
                <option key={size}>{size}</option>
              ))}
            </select>
          </label>
        </>
      )}
    </div>
  );
}
