/** Prints the state of a running cluster as a table, once or continuously. */

import { plural, wrap } from '../../grader/results/text.ts';
import type { ClusterStatus } from '../../grader/runners/servers/daemon-protocol.ts';
import { sleep } from '../../grader/servers/common.ts';
import type { NodeHealth } from '../../grader/servers/harness/cluster/health.ts';
import type { WriteStats } from '../../grader/servers/harness/cluster/traffic.ts';
import type { Ui } from '../terminal/ui.ts';
import { fetchStatus, type RunningCluster } from './daemons.ts';

const REFRESH_INTERVAL_MS = 1000;

function formatNodes(nodes: readonly NodeHealth[]): string[] {
  const columns = [...new Set(nodes.flatMap(({ figures }) => Object.keys(figures)))];
  const header = ['node', 'role', ...columns];
  const rows = nodes.map(({ name, role, figures, remarks }) => [
    name,
    role,
    ...columns.map((column) => String(figures[column] ?? '-')),
    remarks.join('; '),
  ]);
  const tableRows = [header, ...rows];
  const widths = header.map((_, i) => Math.max(...tableRows.map((row) => row[i]?.length ?? 0)));
  return tableRows.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

function describeLosses({ lost, lastLostCount = 0, unreadKeyCount = 0 }: WriteStats): string {
  if (lost.length === 0)
    return lastLostCount > 0 ? `${lastLostCount} LOST when last read` : 'losses not checked';
  const losses = lost.filter(({ count }) => count > 0);
  if (losses.length > 1 && lost.every(({ count }) => count === losses[0]?.count))
    return `${losses[0]?.count} LOST on each of ${losses.map(({ node }) => node).join(', ')}`;
  const texts = losses.map(({ node, count }) => `${count} LOST${node ? ` on ${node}` : ''}`);
  if (unreadKeyCount > 0) texts.push(`${plural(unreadKeyCount, 'key')} not read back yet`);
  return texts.join(', ') || 'none lost';
}

export function formatWriteStats(stats: WriteStats): string[] {
  const { acknowledged, refused, unknown, longestGapMs, isWriting } = stats;
  const gap = `longest gap ${(longestGapMs / 1000).toFixed(1)} s`;
  const suffix = isWriting ? '' : '; the clients have finished';
  return wrap(
    `${acknowledged} acknowledged (${describeLosses(stats)}), ${refused} refused, ${unknown} unknown; ${gap}${suffix}`,
    80,
  );
}

export function formatStatus({ nodes, tally }: ClusterStatus): string[] {
  return [...formatNodes(nodes), ...(tally ? formatWriteStats(tally) : [])];
}

/**
 * Prints the status until the cluster is down. Each role change starts a new table, so earlier ones
 * stay on screen. Between changes, the last table is redrawn in place on a TTY; otherwise only the
 * write statistics are printed.
 */
export async function followStatus(ui: Ui, cluster: RunningCluster): Promise<void> {
  let [lastRoles, lastChangeTime, height] = ['', '', 0];
  for (let status = await fetchStatus(cluster); status; status = await fetchStatus(cluster)) {
    const roles = JSON.stringify(status.nodes.map(({ role, remarks }) => [role, remarks]));
    const hasChanged = roles !== lastRoles;
    if (hasChanged) lastChangeTime = new Date().toTimeString().slice(0, 8);
    const lines = ['', `${cluster.lab}, since ${lastChangeTime}`, ...formatStatus(status)];
    const { isTTY, columns } = process.stdout;
    if (isTTY && !hasChanged) process.stdout.write(`\x1b[${height}F\x1b[J`);
    if (isTTY || hasChanged) ui.out(...lines);
    else if (status.tally) ui.out(...formatWriteStats(status.tally));
    height = lines.reduce(
      (sum, { length }) => sum + Math.max(1, Math.ceil(length / (columns || 80))),
      0,
    );
    lastRoles = roles;
    await sleep(REFRESH_INTERVAL_MS);
  }
  ui.out('', `${cluster.lab} is down`);
}
