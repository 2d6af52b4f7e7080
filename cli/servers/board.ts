/** A cluster that is up, as a table: once, or live. */

import { wrap } from '../../grader/results/text.ts';
import type { Overview } from '../../grader/runners/servers/keeper.ts';
import { sleep } from '../../grader/servers/common.ts';
import type { NodeHealth } from '../../grader/servers/harness/cluster/health.ts';
import type { Tally } from '../../grader/servers/harness/cluster/traffic.ts';
import type { Ui } from '../terminal/ui.ts';
import { overviewOf, type UpState } from './keepers.ts';

const EVERY_MS = 1000;

function nodeLines(nodes: readonly NodeHealth[]): string[] {
  const columns = [...new Set(nodes.flatMap(({ figures }) => Object.keys(figures)))];
  const head = ['node', 'role', ...columns];
  const rows = nodes.map(({ name, role, figures, remarks }) => [
    name,
    role,
    ...columns.map((column) => String(figures[column] ?? '-')),
    remarks.join('; '),
  ]);
  const all = [head, ...rows];
  const widths = head.map((_, i) => Math.max(...all.map((row) => row[i]?.length ?? 0)));
  return all.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

function tallyLines({
  acknowledged,
  refused,
  unknown,
  lost,
  longestGapMs,
  isWriting,
}: Tally): string[] {
  const losses = lost
    .filter(({ count }) => count > 0)
    .map(({ node, count }) => `${count} LOST on ${node}`);
  const found = lost.length === 0 ? 'no read works' : losses.join(', ') || 'none lost';
  const gap = `longest gap ${(longestGapMs / 1000).toFixed(1)} s`;
  const end = isWriting ? '' : '; the clients have finished';
  return wrap(
    `${acknowledged} acknowledged (${found}), ${refused} refused, ${unknown} unknown; ${gap}${end}`,
    80,
  );
}

export function boardLines({ nodes, tally }: Overview): string[] {
  return [...nodeLines(nodes), ...(tally ? tallyLines(tally) : [])];
}

/**
 * Until the cluster is down. Each change of a role begins a new table, so the story stays on the screen. In between, a
 * terminal has its last table redrawn, and a pipe gets the line about the writes.
 */
export async function follow(ui: Ui, up: UpState): Promise<void> {
  let [lastGist, since, height] = ['', '', 0];
  for (let now = await overviewOf(up); now; now = await overviewOf(up)) {
    const gist = JSON.stringify(now.nodes.map(({ role, remarks }) => [role, remarks]));
    const isNews = gist !== lastGist;
    if (isNews) since = new Date().toTimeString().slice(0, 8);
    const lines = ['', `${up.lab}, since ${since}`, ...boardLines(now)];
    const { isTTY, columns } = process.stdout;
    if (isTTY && !isNews) process.stdout.write(`\x1b[${height}F\x1b[J`);
    if (isTTY || isNews) ui.out(...lines);
    else if (now.tally) ui.out(...tallyLines(now.tally));
    height = lines.reduce(
      (sum, { length }) => sum + Math.max(1, Math.ceil(length / (columns || 80))),
      0,
    );
    lastGist = gist;
    await sleep(EVERY_MS);
  }
  ui.out('', `${up.lab} is down`);
}
