/**
 * The questions of `lab explain` about the run of the student's own trigger: which site withdrew
 * when and why, and what a single site that stayed would have changed.
 */
import { type Cluster, question, type RunEvent, type RunRecord } from 'faultlab';

const DATA_CENTRES = ['d1', 'd2', 'd3'];
/** The time between two rounds of probes, as in `system/site.ts`. */
const PROBE_EVERY_MS = 5000;

const emitEventsOf = (run: RunRecord, name: string) =>
  run.all('emit').filter(({ details }) => details.emitted?.name === name);

const withdrawalsOf = (run: RunRecord) => emitEventsOf(run, 'withdrawn');

/** When the command was run: the first mark of the chart. */
const commandAtMs = ({ result }: RunRecord) => result.chart?.marks[0]?.atMs;

const formatSeconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;

/** A quiz asks about any withdrawal, since the first has much the same number in every run. */
const firstWithdrawal = question('first-to-go', (run) => {
  const allWithdrawals = withdrawalsOf(run);
  const [withdrawal] = run.sample(allWithdrawals);
  if (withdrawal === undefined) return undefined;
  const count = allWithdrawals.indexOf(withdrawal) + 1;
  const others = count === 1 ? 'All others were still found' : 'It did not ask who had gone before';
  return {
    text:
      count === 1
        ? 'At which event does the first site withdraw?'
        : `At which event does the number of withdrawals reach ${count}?`,
    fact: `At #${withdrawal.number}: ${withdrawal.node}, at ${formatSeconds(withdrawal.atMs)}. ${others}, and it was right to go, for all it knew.`,
    about: [withdrawal],
    answer: { event: withdrawal },
  };
});

const lastWithdrawal = question('last-to-go', (run) => {
  const allWithdrawals = withdrawalsOf(run);
  const [first, last] = [allWithdrawals[0], allWithdrawals.at(-1)];
  if (first === undefined || last === undefined || first === last) return undefined;
  return {
    text: 'At which event is no site left that visitors could find?',
    fact: `At #${last.number}: ${last.node} withdraws ${formatSeconds(last.atMs - first.atMs)} after the first one. It had never asked whether there was anybody else.`,
    about: [last],
    answer: { event: last },
  };
});

const lostProbes = question('grounds', (run) => {
  const last = withdrawalsOf(run).at(-1);
  if (last?.node === undefined) return undefined;
  const { node } = last;
  const probes = run
    .all('send', node)
    .filter((e) => e.details.method === 'probe' && e.details.wire?.kind === 'request');
  const unansweredProbes = probes.filter(
    (e) => e.number < last.number && run.arrival(e) === undefined,
  );
  if (unansweredProbes.length === 0) return undefined;
  return {
    text: `How many probes had ${node} sent in vain when it withdrew, at #${last.number}?`,
    fact: `${unansweredProbes.length}: two rounds of three. That is all it knew, and it would have been the same had it been the only one.`,
    about: [unansweredProbes[0] as RunEvent, last],
    answer: { number: unansweredProbes.length, tolerance: 0, unit: '' },
  };
});

const sitesRemaining = question('how-many', (run) => {
  const allWithdrawals = withdrawalsOf(run);
  const middle = Math.floor(allWithdrawals.length / 2);
  const [withdrawal] = run.sample([
    ...allWithdrawals.slice(middle),
    ...allWithdrawals.slice(0, middle),
  ]);
  const sites = run.nodes.filter((node) => node.startsWith('s'));
  if (withdrawal === undefined) return undefined;
  const advertisedCount =
    sites.length - allWithdrawals.filter((e) => e.number < withdrawal.number).length;
  return {
    text: `${withdrawal.node} withdraws at #${withdrawal.number}. How many sites were found on the internet just before?`,
    fact: `${advertisedCount}, and not one of them reached a data centre. ${withdrawal.node} could have asked them: the way between sites is the internet, which was well.`,
    about: [withdrawal],
    answer: { number: advertisedCount, tolerance: 0, unit: '' },
  };
});

/** Reruns with one site spared by the command. */
const oneSiteSpared = question('one-stays', async (run) => {
  const atMs = commandAtMs(run);
  const sparedSite = withdrawalsOf(run)[0]?.node;
  if (atMs === undefined || sparedSite === undefined) return undefined;
  const healLinks = (cluster: Cluster) =>
    cluster.after(atMs + 1, () => {
      cluster.healLink([sparedSite], DATA_CENTRES);
      cluster.healLink(DATA_CENTRES, [sparedSite]);
    });
  const rerun = await run.rerun({ before: healLinks });
  const visiblePercents = rerun.result.chart?.rows[0]?.values ?? [];
  const isAlwaysVisible = visiblePercents.every((percent) => percent > 0);
  return {
    text: `Had the command spared ${sparedSite} alone, would anybody looking for a DNS server always have found one?`,
    fact: isAlwaysVisible
      ? `Run again that way, yes: ${sparedSite} stays. And people would have had their tools, and would have mended the backbone from afar.`
      : 'Run again that way, no: there is a time at which no site is found.',
    about: [withdrawalsOf(run)[0] as RunEvent],
    answer: {
      choice: isAlwaysVisible ? 'yes, at that one site' : 'no, not all the time',
      wrong: [
        'yes, at that one site',
        'no, not all the time',
        'no: the others tell it to withdraw',
        'yes, at every site, for one of them tells the others',
      ],
    },
  };
});

/** Reruns with one data centre that all sites reach again. */
const oneDataCentreRestored = question('one-centre', async (run) => {
  const atMs = commandAtMs(run);
  const first = withdrawalsOf(run)[0];
  if (atMs === undefined || first === undefined) return undefined;
  const sites = run.nodes.filter((node) => node.startsWith('s'));
  const centre = DATA_CENTRES[0] as string;
  const healLinks = (cluster: Cluster) =>
    cluster.after(atMs + PROBE_EVERY_MS, () => {
      cluster.healLink(sites, centre);
      cluster.healLink(centre, sites);
    });
  const count = withdrawalsOf(await run.rerun({ before: healLinks })).length;
  return {
    text: `Had somebody mended all links to ${centre}, and only these, five seconds after the command, how many sites would have withdrawn?`,
    fact: `Run again that way: ${count}. One data centre that answers is enough, and two rounds of probes take longer than five seconds.`,
    about: [first],
    answer: { number: count, tolerance: 0, unit: '' },
  };
});

export const questions = [
  firstWithdrawal,
  lastWithdrawal,
  lostProbes,
  sitesRemaining,
  oneSiteSpared,
  oneDataCentreRestored,
];
