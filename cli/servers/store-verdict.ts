/** `lab verify` for a student's own store: reads all keys back, judges what clients were told, and draws it. */
import { join } from 'node:path';
import { writeAtomically } from '../../grader/os/files.ts';
import { sanitize } from '../../grader/results/sanitize.ts';
import { plural, seconds, wrap } from '../../grader/results/text.ts';
import { sleep } from '../../grader/servers/common.ts';
import { CLIENTS } from '../../grader/servers/harness/cluster/links.ts';
import { type Judgement, judgeHistory } from '../../grader/servers/systems/store/judge.ts';
import type { ReadBackProgress } from '../../grader/servers/systems/store/read-back.ts';
import { buildHistoryPage } from '../../grader/viewer/history/page.ts';
import { StatusLine } from '../terminal/progress.ts';
import type { Ui } from '../terminal/ui.ts';
import { displayPath } from '../workspace/workspace.ts';
import { type RunningCluster, runNodeOperation, sendToDaemon } from './daemons.ts';

const VERDICTS = {
  ok: { mark: '✓', exitCode: 0 },
  violated: { mark: '✗', exitCode: 1 },
  undecided: { mark: '?', exitCode: 3 },
};

/** Outlasts an election, and the first requests that it has caught. */
const FAILING_MS_MAX = 15_000;
const POLL_INTERVAL_MS = 100;

/** Has each key read that was ever written, unless the store fails to answer for too long. */
async function readAllKeys(cluster: RunningCluster): Promise<ReadBackProgress> {
  const poll = async () =>
    (await runNodeOperation(cluster, CLIENTS, 'readBackProgress')) as ReadBackProgress;
  await runNodeOperation(cluster, CLIENTS, 'doubtAll');
  const status = new StatusLine();
  let progress = await poll();
  const failingMsMax = progress.failingMs + FAILING_MS_MAX;
  while (progress.unreadKeyCount > 0 && progress.failingMs < failingMsMax) {
    const { keyCount, unreadKeyCount } = progress;
    status.show(() => `reading back: ${keyCount - unreadKeyCount} of ${keyCount} keys`);
    await sleep(POLL_INTERVAL_MS);
    progress = await poll();
  }
  status.clear();
  return progress;
}

/** Keys that nobody could read may be lost, so what was answered is then no proof. */
function heedUnreadKeys(judgement: Judgement, progress: ReadBackProgress): Judgement {
  const { unreadKeyCount, keyCount } = progress;
  if (judgement.checkerResult.verdict !== 'ok' || !(unreadKeyCount > 0)) return judgement;
  const summary = `undecided: the store did not answer, so ${unreadKeyCount} of its ${plural(keyCount, 'key')} could not be read back. All that it has answered is correct. Start or heal its nodes, and verify again.`;
  return {
    ...judgement,
    checkerResult: { ...judgement.checkerResult, verdict: 'undecided', summary, lines: [] },
  };
}

function describeReadBack({ keyCount, unreadKeyCount, lostCount, firstLoss }: ReadBackProgress) {
  const read = `Read back: ${keyCount - unreadKeyCount} of ${plural(keyCount, 'key')}`;
  if (lostCount === 0) return `${read}.`;
  const excuse = firstLoss === undefined ? ', after a fault that this lab rules out' : '';
  return `${read}. Lost${excuse}: ${plural(lostCount, 'acknowledged write')}.`;
}

/** Resolves to the exit code. The store runs on, and can be judged again. */
export async function verifyStore(ui: Ui, root: string, cluster: RunningCluster): Promise<number> {
  const { lab } = cluster;
  const progress = await readAllKeys(cluster);
  const response = await sendToDaemon(cluster, { type: 'history' });
  if (response.type !== 'history') {
    ui.err('lab: the cluster is gone', `  do: ${ui.command} up ${lab}`);
    return 3;
  }
  const { operations, annotations, end } = response.history;
  ui.err(`lab: checking what the clients were told in ${operations.length} calls …`);
  const judgement = heedUnreadKeys(
    judgeHistory(operations, cluster.store?.guarantee, progress.firstLoss),
    progress,
  );
  const { verdict, summary, lines } = judgement.checkerResult;
  const { mark, exitCode } = VERDICTS[verdict];
  ui.out(...[...wrap(`${mark} ${summary}`, 80), ...lines].map((line) => sanitize(line)));
  ui.out('', ...wrap(describeReadBack(progress), 80));
  if (end) {
    const note = `The history ends at ${seconds(end.atMs)}, when ${end.reason}. For a new one: ${ui.command} down ${lab}, and up again.`;
    ui.out(...wrap(note, 80));
  }
  const file = join(root, '.lab', 'view', `${lab}-history.html`);
  writeAtomically(file, await buildHistoryPage({ ...judgement, annotations, title: lab }));
  ui.out('', `  page  ${displayPath(file)}`);
  if (verdict === 'violated')
    ui.out(`  for a failure that you can replay: ${ui.command} hunt ${lab}`);
  return exitCode;
}
