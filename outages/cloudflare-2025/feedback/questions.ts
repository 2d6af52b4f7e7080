/**
 * The questions of `lab explain` about the run of the student's own trigger: which files were bad
 * and why, why the network recovered, and what would have happened without one of the files, or
 * without any.
 */
import { type Cluster, question, type RunEvent, type RunRecord } from 'faultlab';
import { FILE_EVERY_MS } from '../checks/network.ts';
import type { FeatureFileContract } from '../checks/types.ts';
import { FEATURES_MAX, type GeneratorOutputs } from '../contract.ts';

const GENERATOR = 'g1';

type FileSummary = GeneratorOutputs['made'];

interface GeneratedFile extends FileSummary {
  readonly event: RunEvent;
  readonly fits: boolean;
}

function filesOf(run: RunRecord<FeatureFileContract>): readonly GeneratedFile[] {
  return run.all('emit', GENERATOR).flatMap((event) => {
    const { emitted } = event.details;
    if (emitted?.name !== 'made') return [];
    return { ...emitted.value, event, fits: emitted.value.features <= FEATURES_MAX };
  });
}

const findFirstCrash = (run: RunRecord) =>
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

const firstBadShard = question('which-shard', (run) => {
  const firstCrash = findFirstCrash(run);
  const files = filesOf(run);
  const badFile = files.find(({ fits }) => !fits);
  if (firstCrash === undefined || badFile === undefined) return undefined;
  const goodFiles = files.filter(({ fits, shard }) => fits && shard !== badFile.shard);
  return {
    text: `${firstCrash.node} was the first edge to go down. From which shard had the file been made that took it down?`,
    fact: `From shard ${badFile.shard}, at #${badFile.event.number}. The shard had its new permissions by then; those that were asked earlier had not.`,
    about: [badFile.event, firstCrash],
    answer: {
      choice: `shard ${badFile.shard}`,
      wrong: goodFiles.reverse().map(({ shard }) => `shard ${shard}`),
      inOrder: true,
    },
  };
});

const distinctFeatures = question('different', (run: RunRecord<FeatureFileContract>) => {
  const badFile = filesOf(run).find(({ fits }) => !fits);
  if (badFile === undefined) return undefined;
  const reply = run
    .all('send')
    .flatMap((event) => {
      const { wire } = event.details;
      return wire?.kind === 'reply' && wire.method === 'features' ? { event, body: wire.body } : [];
    })
    .findLast(({ event }) => event.number < badFile.event.number);
  if (reply?.body === undefined) return undefined;
  const names = new Set(reply.body.map(({ name }) => name));
  return {
    text: `File ${badFile.version} has ${badFile.features} features, too many for an edge. How many different ones are there?`,
    fact: `${names.size}: as many as before. Nothing in the file is wrong; it is all there twice.`,
    about: [reply.event, badFile.event],
    answer: { number: names.size, tolerance: 0, unit: '' },
  };
});

const goodFileCount = question('how-many-fit', (run) => {
  const files = filesOf(run);
  const firstBadIndex = files.findIndex(({ fits }) => !fits);
  const lastGoodIndex = files.findLastIndex(({ fits }) => fits);
  if (firstBadIndex < 0 || lastGoodIndex < firstBadIndex) return undefined;
  const flappingFiles = files.slice(firstBadIndex, lastGoodIndex + 1);
  const goodCount = flappingFiles.filter(({ fits }) => fits).length;
  return {
    text: `From the first file that does not fit to the last one that does, ${flappingFiles.length} files are made. How many of them fit?`,
    fact: `${goodCount}. Each is made from a shard that is picked at random, so errors come and go without a pattern: from outside it looks like somebody's doing.`,
    about: [flappingFiles[0] as GeneratedFile, flappingFiles.at(-1) as GeneratedFile].map(
      ({ event }) => event,
    ),
    answer: { number: goodCount, tolerance: 0, unit: '' },
  };
});

const lastGoodFile = question('last-good', (run) => {
  const goodFile = filesOf(run).findLast(({ fits }) => fits);
  if (goodFile === undefined) return undefined;
  return {
    text: 'At which event is the last file that fits made?',
    fact: `At #${goodFile.event.number}, from shard ${goodFile.shard}. After it the network is down for good, until people bring back an older file.`,
    about: [goodFile.event],
    answer: { event: goodFile.event },
  };
});

/** Reruns so that one bad file is never made, and edges keep the previous one. */
const queryLost = question('if-lost', async (run) => {
  const files = filesOf(run);
  const i = files.findIndex(({ fits }, n) => n > 0 && !fits && files[n - 1]?.fits);
  const badFile = files[i];
  if (badFile === undefined) return undefined;
  const send = run
    .all('send', GENERATOR)
    .findLast(
      ({ details, number }) => details.method === 'features' && number < badFile.event.number,
    );
  if (send === undefined) return undefined;
  const atMs = badFile.event.atMs + FILE_EVERY_MS / 2;
  const counterfactual = await run.rerun({ drop: [send.details.message ?? 0] });
  const [actual, rerun] = [chartValue(run, 0, atMs), chartValue(counterfactual, 0, atMs)].map(
    describeShare,
  );
  return {
    text: `#${send.number} asks the database for the features of file ${badFile.version}. Ten seconds later, ${actual} of the visitors are answered. How many would be, had the network lost #${send.number}?`,
    fact: `Run again that way: ${rerun}. No file is made, and the edges go on with the one that they have.`,
    about: [send, badFile.event],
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
  const firstBadIndex = files.findIndex(({ fits }) => !fits);
  const goodFile = files[firstBadIndex - 1];
  if (goodFile === undefined) return undefined;
  const atMs = Math.round(goodFile.event.atMs / 1000) * 1000 + 5000;
  const stopGenerator = (cluster: Cluster) => cluster.after(atMs, () => cluster.pause(GENERATOR));
  const counterfactual = await run.rerun({ before: stopGenerator });
  const [answeredPercent, correctPercent] = [
    chartValue(counterfactual, 0),
    chartValue(counterfactual, 1),
  ];
  return {
    text: `If the generator had been stopped for good at ${atMs / 1000} s, all visitors would be answered at the end of this run. What percentage of them would be judged rightly?`,
    fact: `${correctPercent.toFixed(0)} % in the last seconds, of ${answeredPercent.toFixed(0)} % that are answered: people pass, and so do all bots that are newer than the file. Freezing it is a way out, not a repair.`,
    about: [goodFile.event],
    answer: { number: Math.round(correctPercent), tolerance: 15, unit: '%' },
  };
});

export const questions = [
  firstBadShard,
  distinctFeatures,
  goodFileCount,
  lastGoodFile,
  queryLost,
  generatorStopped,
];
