/**
 * Measures whether the reference `kv-raft` holds real amounts. One cluster has 100 keys and another
 * 100,000, and they take writes in turns, so that a change of load hits both. The large one goes on
 * while a follower is down, and while that catches up from a snapshot. `KEYS` and `VALUE_BYTES`
 * choose another size. Run: npm run bench -- store
 */
import { StatusLine } from '../cli/terminal/progress.ts';
import { loadLab } from '../grader/lab/load.ts';
import { solutionFolder } from '../grader/os/paths.ts';
import { buildStore, type LiveLab, storeSpecOf } from '../grader/runners/servers/store.ts';
import { fill, keyAt, runClients } from '../grader/servers/bench/measure.ts';
import { startOwnStore } from '../grader/servers/bench/own-store.ts';
import { healthOf } from '../grader/servers/harness/cluster/health.ts';
import { keepClustersOnDisk } from '../grader/servers/systems/store/installation.ts';

const FEW_KEYS = 100;
const MANY_KEYS = Number(process.env.KEYS ?? 100_000);
const VALUE = '.'.repeat(Number(process.env.VALUE_BYTES ?? 100));
const CLIENTS = 32;
/** The large store has more to write, so its turns are longer. */
const TURN_MS = { few: 1000, many: 4000 };
const FILL_TIMEOUT_MS = 600_000;

keepClustersOnDisk();
const lab = (await loadLab('kv-raft')) as LiveLab;
const source = { folder: solutionFolder('kv-raft'), uses: { raft: solutionFolder('raft') } };
const spec = storeSpecOf(lab, source, await buildStore(lab, source));

async function startStore(keys: number) {
  const contender = await startOwnStore(spec);
  const clients = Array.from({ length: CLIENTS }, () => contender.openClient());
  const leader = async () => (await healthOf(contender.cluster)).find((node) => node.takesWrites);
  const firstTerm = Number((await leader())?.figures.term);
  const held = await fill(clients, { keys, value: VALUE, withinMs: FILL_TIMEOUT_MS });
  if (held < keys) throw new Error(`only ${held} keys were written in time`);
  let writeCount = 0;
  return {
    ...contender,
    leader,
    writeCount: () => writeCount,
    newTerms: async () => Number((await leader())?.figures.term) - firstTerm,
    write: (durationMs: number) =>
      runClients(clients, durationMs, (client) => client.put(keyAt(writeCount++ % keys), VALUE)),
  };
}

await using few = await startStore(FEW_KEYS);
await using many = await startStore(MANY_KEYS);

const printRow = (name: string, ...cells: readonly unknown[]) =>
  console.log(name.padEnd(28) + cells.map((cell) => `${cell}`.padStart(14)).join(''));

async function compare(name: string, isOver: () => boolean | Promise<boolean>): Promise<void> {
  const status = new StatusLine();
  let [turns, fewRates, manyRates] = [0, 0, 0];
  do {
    turns += 1;
    fewRates += (await few.write(TURN_MS.few)).perSecond;
    manyRates += (await many.write(TURN_MS.many)).perSecond;
    status.show(() => `${name}: ${many.writeCount()} writes since the store was filled`);
  } while (!(await isOver()));
  status.clear();
  const ratio = manyRates / fewRates;
  const newTerms = [await few.newTerms(), await many.newTerms()];
  const rates = [fewRates, manyRates].map((sum) => Math.round(sum / turns));
  printRow(name, turns, ...rates, ratio.toFixed(2), newTerms.join(' and '));
}

/** A phase that overwrites all keys twice has at least one snapshot of each node in it. */
function afterTwoPasses(): () => boolean {
  const endCount = many.writeCount() + 2 * MANY_KEYS;
  return () => many.writeCount() >= endCount;
}

printRow('writes a second', 'turns', `${FEW_KEYS} keys`, `${MANY_KEYS} keys`, 'ratio', 'new terms');
await compare('all nodes up', afterTwoPasses());

const followers = await Promise.all(
  [few, many].map(async ({ cluster, leader }) => {
    const name = (await leader())?.name;
    return cluster.nodes.find((node) => node.name !== name) ?? cluster.node('n1');
  }),
);
for (const follower of followers) await follower.crash();
await compare('a follower is down', afterTwoPasses());

const missedIndex = Number((await many.leader())?.figures.applied);
for (const follower of followers) await follower.start();
await compare('it catches up', async () =>
  (await healthOf(many.cluster)).every(({ figures }) => Number(figures.applied) > missedIndex),
);
