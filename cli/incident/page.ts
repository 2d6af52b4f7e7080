/** What the person on call is told: the symptom, and nothing that only the grader could know. */
import { wrap } from '../../grader/results/text.ts';
import { loadSystem, type SystemName } from '../../grader/servers/systems.ts';
import type { RunningCluster } from '../servers/daemons.ts';
import type { Ui } from '../terminal/ui.ts';
import { INCIDENT, type OpenIncident } from '../workspace/incidents.ts';

const STANDING_RULES =
  'Lose no write that was acknowledged, and disturb nothing that is healthy. Leave the cluster whole, so that the same cause does not page you again.';

export const clockTimeOf = (ms: number): string => new Date(ms).toTimeString().slice(0, 8);

const indented = (text: string) => wrap(text, 78).map((line) => `  ${line}`);

export async function formatPage(
  ui: Ui,
  cluster: RunningCluster,
  { symptom, rules, pagedAtMs }: OpenIncident,
): Promise<string[]> {
  const { title, shell } = await loadSystem(cluster.system as SystemName);
  const commands = [
    [`shell ${INCIDENT} n1`, `${shell.client} on a node`],
    [`shell ${INCIDENT} n1 help`, 'all that a node can do'],
    [`logs ${INCIDENT}`, 'what the servers have logged'],
    [`verify ${INCIDENT}`, 'judges once, and tells the cause'],
  ] as const;
  return [
    ui.style.colours.bold(`Paged at ${clockTimeOf(pagedAtMs)}: ${title}`),
    '',
    ...indented(symptom),
    '',
    ...indented(`The rules of your team: ${STANDING_RULES} ${rules ?? ''}`.trim()),
    '',
    ...indented(`Nodes: ${cluster.nodes.map(({ name }) => name).join(', ')}.`),
    '',
    ...commands.map(([args, help]) => `  ${ui.command} ${args.padEnd(24)}${help}`),
  ];
}
