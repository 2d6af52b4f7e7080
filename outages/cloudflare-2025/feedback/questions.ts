/**
 * The questions of `lab explain` about the run of the student's own trigger: which files were bad
 * and why, why the network recovered, and what would have happened without one of the files, or
 * without any.
 */
import { type Cluster, question, type RunEvent, type RunRecord } from 'faultlab';
import { FILE_EVERY_MS } from '../checks/network.ts';
import { FEATURES_MAX, type GeneratorOutputs } from '../contract.ts';

const GENERATOR = 'g1';

type MadeOutput = GeneratorOutputs['made'];

interface GeneratedFile extends MadeOutput {
  readonly event: RunEvent;
  readonly fits: boolean;
}

function filesOf(run: RunRecord): readonly GeneratedFile[] {
  return run.all('emit', GENERATOR).map((event) => {
    const { value } = event.details.emitted as { value: MadeOutput };
    return { ...value, event, fits: value.features <= FEATURES_MAX };
  });
}

const firstDown = (run: RunRecord) =>
  run.all('emit').find(({ details }) => details.emitted?.name === 'down');

/**
 * The percentage in a row of the chart, at a time or at the end. Row 0 is answered, row 1 judged
 * rightly.
 */
function chartValue({ result }: RunRecord, row: number, atMs?: number): number {
  const { rows = [], everyMs = 1 } = result.chart ?? {};
  const values = rows[row]?.values ?? [];
  return (atMs === undefined ? values.at(-1) : values[Math.floor(atMs / everyMs)]) ?? 0;
}

const whichShard = question('which-shard', (run) => {
  const down = firstDown(run);
  const files = filesOf(run);
  const bad = files.find(({ fits }) => !fits);
  if (down === undefined || bad === undefined) return undefined;
  const others = files.filter(({ fits, shard }) => fits && shard !== bad.shard);
  return {
    text: `${down.node} was the first edge to go down. From which shard had the file been made that took it down?`,
    fact: `From shard ${bad.shard}, at #${bad.event.number}. The shard had its new permissions by then; those that were asked earlier had not.`,
    about: [bad.event, down],
    answer: {
      choice: `shard ${bad.shard}`,
      wrong: others.reverse().map(({ shard }) => `shard ${shard}`),
      inOrder: true,
    },
  };
});

const distinctFeatures = question('different', (run) => {
  const bad = filesOf(run).find(({ fits }) => !fits);
  if (bad === undefined) return undefined;
  const reply = run
    .all('send')
    .findLast(
      ({ details, number }) =>
        details.wire?.kind === 'reply' &&
        details.wire.method === 'features' &&
        number < bad.event.number,
    );
  const body = reply?.details.wire?.body as readonly { name: string }[] | undefined;
  if (reply === undefined || body === undefined) return undefined;
  const names = new Set(body.map(({ name }) => name));
  return {
    text: `File ${bad.version} has ${bad.features} features, too many for an edge. How many different ones are there?`,
    fact: `${names.size}: as many as before. Nothing in the file is wrong; it is all there twice.`,
    about: [reply, bad.event],
    answer: { number: names.size, tolerance: 0, unit: '' },
  };
});

const howManyFit = question('how-many-fit', (run) => {
  const files = filesOf(run);
  const first = files.findIndex(({ fits }) => !fits);
  const last = files.findLastIndex(({ fits }) => fits);
  if (first < 0 || last < first) return undefined;
  const between = files.slice(first, last + 1);
  const good = between.filter(({ fits }) => fits).length;
  return {
    text: `From the first file that does not fit to the last one that does, ${between.length} files are made. How many of them fit?`,
    fact: `${good}. Each is made from a shard that is picked at random, so errors come and go without a pattern: from outside it looks like somebody's doing.`,
    about: [between[0] as GeneratedFile, between.at(-1) as GeneratedFile].map(({ event }) => event),
    answer: { number: good, tolerance: 0, unit: '' },
  };
});

const lastGoodFile = question('last-good', (run) => {
  const good = filesOf(run).findLast(({ fits }) => fits);
  if (good === undefined) return undefined;
  return {
    text: 'At which event is the last file that fits made?',
    fact: `At #${good.event.number}, from shard ${good.shard}. After it the network is down for good, until people bring back an older file.`,
    about: [good.event],
    answer: { event: good.event },
  };
});

/** Reruns so that one bad file is never made, and edges keep the previous one. */
const queryLost = question('if-lost', async (run) => {
  const files = filesOf(run);
  const i = files.findIndex(({ fits }, n) => n > 0 && !fits && files[n - 1]?.fits);
  const bad = files[i];
  if (bad === undefined) return undefined;
  const send = run
    .all('send', GENERATOR)
    .findLast(({ details, number }) => details.method === 'features' && number < bad.event.number);
  if (send === undefined) return undefined;
  const atMs = bad.event.atMs + FILE_EVERY_MS / 2;
  const other = await run.rerun({ drop: [send.details.message ?? 0] });
  const [actual, rerun] = [chartValue(run, 0, atMs), chartValue(other, 0, atMs)].map(describeShare);
  return {
    text: `#${send.number} asks the database for the features of file ${bad.version}. Ten seconds later, ${actual} of the visitors are answered. How many would be, had the network lost #${send.number}?`,
    fact: `Run again that way: ${rerun}. No file is made, and the edges go on with the one that they have.`,
    about: [send, bad.event],
    answer: {
      choice: rerun as string,
      wrong: ['none', 'about half', 'all'],
    },
  };
});

const describeShare = (percent: number) =>
  percent < 10 ? 'none' : percent > 90 ? 'all' : 'about half';

/** Reruns with the generator stopped: no edge goes down, and none learns of new bots. */
const generatorStopped = question('frozen', async (run) => {
  const files = filesOf(run);
  const first = files.findIndex(({ fits }) => !fits);
  const good = files[first - 1];
  if (good === undefined) return undefined;
  const atMs = Math.round(good.event.atMs / 1000) * 1000 + 5000;
  const before = (cluster: Cluster) => cluster.after(atMs, () => cluster.pause(GENERATOR));
  const other = await run.rerun({ before });
  const [answered, rightly] = [chartValue(other, 0), chartValue(other, 1)];
  return {
    text: `If the generator had been stopped for good at ${atMs / 1000} s, all visitors would be answered at the end of this run. What percentage of them would be judged rightly?`,
    fact: `${rightly.toFixed(0)} % in the last seconds, of ${answered.toFixed(0)} % that are answered: people pass, and so do all bots that are newer than the file. Freezing it is a way out, not a repair.`,
    about: [good.event],
    answer: { number: Math.round(rightly), tolerance: 15, unit: '%' },
  };
});

export const questions = [
  whichShard,
  distinctFeatures,
  howManyFit,
  lastGoodFile,
  queryLost,
  generatorStopped,
];
