/** `lab replay --step`: prints one event per keypress, with its path through the code and its changes of state. */
import type { TraceLine } from '../../grader/grading/replay.ts';
import { formatBareSeconds } from '../../grader/results/text.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { pathLines } from './path-lines.ts';

/** Enter, space or → shows the next event, n shows the next event of the same node, and q quits. */
export async function stepThrough(
  ui: Ui,
  trace: readonly TraceLine[],
  sources: Readonly<Record<string, string>>,
): Promise<void> {
  if (!ui.interactive) {
    const problem = '--step waits for keys, and this is not a terminal';
    throw new UsageError({ problem, advice: 'leave --step out, or use --text or lab view' });
  }
  ui.out(ui.style.colours.dim('enter: next event · n: next of the same node · q: quit'), '');
  const { stdin } = process;
  stdin.setRawMode(true);
  stdin.resume();
  let node: string | undefined;
  try {
    for (const [i, line] of trace.entries()) {
      if (line.kind === 'change') continue;
      if (node !== undefined && line.node !== node) continue;
      ui.out(formatEvent(line));
      // An effect has the path of its cause, which has been printed.
      if (line.details.cause === undefined || line.kind === 'disk')
        ui.out(...pathLines(line.path ?? [], sources));
      for (const change of changesAfter(trace, i)) ui.out(ui.style.colours.dim(change));
      const key = await readKey();
      if (key === 'q' || key === '\u0003') return;
      node = key === 'n' ? line.node : undefined;
    }
    ui.out('', 'That was the last event.');
  } finally {
    stdin.setRawMode(false);
    stdin.pause();
  }
}

const formatEvent = ({ atMs, node = '', kind, text }: TraceLine) =>
  `${formatBareSeconds(atMs).padStart(9)}  ${node.padEnd(3)} ${kind.padEnd(8)} ${text}`;

/** The changes in the result of `inspect` that event `i` caused. */
function changesAfter(trace: readonly TraceLine[], i: number): string[] {
  const changes: string[] = [];
  for (let next = i + 1; trace[next]?.kind === 'change'; next++)
    changes.push(`${' '.repeat(15)}${trace[next]?.node}: ${trace[next]?.text}`);
  return changes;
}

function readKey(): Promise<string> {
  return new Promise((resolve) => {
    process.stdin.once('data', (data) => resolve(data.toString('utf8')));
  });
}
