/** Part A: from two primaries to one cluster, without losing a row silently. */
import type { PgServer, ScenarioContext, ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { currentWalLsn, waitForReplay } from '../../kit/postgres.ts';
import { crashOldPrimary, createSplitBrain, expectRepaired } from '../checks/split-brain.ts';

/** Enough for the LSN to gain a digit after the fork, so that comparing LSNs as text goes wrong. */
const EXTRA_SEGMENTS = 24;

/** Puts one primary and its standbys far ahead of the other primary. */
async function advanceWal(
  ctx: ScenarioContext,
  primary: PgServer,
  standbys: readonly PgServer[],
): Promise<void> {
  for (let i = 0; i < EXTRA_SEGMENTS; i++) {
    await primary.sql('SELECT pg_switch_wal()');
    // An empty segment is not switched.
    await primary.sql("SELECT pg_logical_emit_message(true, 'noise', '')");
  }
  for (const standby of standbys) await waitForReplay(ctx, standby, await currentWalLsn(primary));
  ctx.note(`${primary.name} has written ${EXTRA_SEGMENTS} more segments of WAL`);
}

const THIRD_NODE_CASES = [
  { staysWithOld: false, isFarAhead: false },
  { staysWithOld: false, isFarAhead: true },
  { staysWithOld: true, isFarAhead: true },
];

const bothRunning: ServerScenario = {
  id: 'A1',
  title: 'both run: the old one is fenced, what only it has is saved, and all are the same',
  points: 40,
  nodes: 3,
  cluster: { settings: { wal_keep_size: '64MB' } },
  requires: ['pg_rewind'],
  byHand: true,
  incident: {
    symptom:
      'Support reports accounts that were opened and cannot be found, and balances that are not what their owners last saw.',
    rules:
      'A row of accounts that you have to give up goes into a table salvaged (id, kind, balance) first: as missing if its id would be gone, and as conflict if another change to it wins. The table inventory says what each node is for.',
  },
  hint: 'what does the old primary have that nobody else has, and who may still write to it?',
  async run(ctx) {
    const { staysWithOld, isFarAhead } = pickBySeed(ctx, THIRD_NODE_CASES);
    const splitBrain = await createSplitBrain(ctx, { staysWithOld });
    const { oldPrimary, newPrimary, others } = splitBrain;
    if (isFarAhead) await advanceWal(ctx, staysWithOld ? oldPrimary : newPrimary, others);
    await ctx.repair();
    await expectRepaired(ctx, splitBrain, splitBrain.staleClient.acknowledged);
    ctx.reportMetric(`${splitBrain.lost.length} rows of ${oldPrimary.name} are saved`);
  },
};

const oldPrimaryCrashed: ServerScenario = {
  id: 'A2',
  title: 'the old one has crashed: to be read, it must run, and nobody may write to it',
  points: 30,
  nodes: 3,
  cluster: { settings: { wal_keep_size: '64MB' } },
  requires: ['pg_rewind'],
  byHand: true,
  incident: {
    symptom:
      'Support reports accounts that were opened and cannot be found, and balances that are not what their owners last saw.',
    rules:
      'A row of accounts that you have to give up goes into a table salvaged (id, kind, balance) first: as missing if its id would be gone, and as conflict if another change to it wins. The table inventory says what each node is for.',
  },
  hint: 'what must be set before the old primary is started?',
  async run(ctx) {
    const splitBrain = await createSplitBrain(ctx, { staysWithOld: ctx.seed % 3 === 2 });
    const acknowledged = await crashOldPrimary(ctx, splitBrain);
    await ctx.repair();
    await expectRepaired(ctx, splitBrain, acknowledged);
  },
};

export default [bothRunning, oldPrimaryCrashed];
