/** Part A: undo the accident, and nothing that was written after it. */

import type { ServerScenario } from 'faultlab';
import { hasRow } from '../../kit/incidents.ts';
import { expectLasting } from '../../kit/postgres-next-day.ts';
import {
  breakArchiving,
  causeAccident,
  expectAvailableDuring,
  prolongRecovery,
  SLOW_CLIENTS,
  setUp,
  slowDownReplay,
  takeBaseBackup,
  waitForArchiveFailure,
  waitForWrites,
} from '../checks/accident.ts';
import { updateRowsDuringRepair } from '../checks/races.ts';
import {
  expectRestored,
  type RowUpdates,
  updateInOlderTransaction,
  updateOldestRows,
} from '../checks/rows.ts';

/** Rows are updated between the base backup and the accident, and some of them again after it. */
const BEFORE_ACCIDENT = { fillChar: 'z', count: 18 };
const AFTER_ACCIDENT = { fillChar: 'y', count: 9 };
/** The oldest rows get an empty body, and keep it unless `BEFORE_ACCIDENT` updates them. */
const EMPTY_BODY_UPDATE = { count: 30 };

const rowsDeleted: ServerScenario = {
  id: 'A1',
  title: 'what the accident deleted is back, and what was written since is still there',
  points: 35,
  nodes: 2,
  cluster: { archive: true },
  requires: ['pg_basebackup'],
  byHand: true,
  incident: {
    symptom: 'Customers miss some of their older rows in the table writes. New writes succeed.',
    rules:
      'Clients go on working, and wait for 5 s at most. The table deploys lists what was rolled out. You may use n2 as you like.',
  },
  hint: 'where in the log is the last moment before the accident?',
  async run(ctx) {
    const workload = await setUp(ctx, ctx.seed % 3 === 2 ? SLOW_CLIENTS : {});
    await takeBaseBackup(ctx);
    const updates: RowUpdates = new Map();
    await updateOldestRows(ctx, updates, BEFORE_ACCIDENT);
    await updateInOlderTransaction(ctx, updates, () => causeAccident(ctx, workload, 'delete'));
    await updateOldestRows(ctx, updates, AFTER_ACCIDENT);
    if (ctx.seed % 3 === 0) slowDownReplay(ctx);
    else prolongRecovery(ctx, workload);
    await expectAvailableDuring(ctx, workload, () => ctx.repair());
    await workload.stop();
    await expectRestored(ctx, workload, ctx.cluster.primary, updates);
    await expectLasting(ctx, { primary: ctx.cluster.primary });
  },
};

const archivingStopped: ServerScenario = {
  id: 'A2',
  title: 'archiving had stopped without a message, and the cleanup has changed rows',
  points: 35,
  nodes: 2,
  cluster: { archive: true },
  requires: ['pg_basebackup'],
  byHand: true,
  incident: {
    symptom:
      'Customers find a text that they never wrote in some of their rows in the table writes. New writes succeed.',
    rules:
      'Clients go on working, and wait for 5 s at most. The table deploys lists what was rolled out. You may use n2 as you like.',
  },
  hint: 'which was the last segment to reach the archive, and where are those after it?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const workload = await setUp(ctx);
    await takeBaseBackup(ctx);
    const updates: RowUpdates = new Map();
    await waitForWrites(ctx, workload, EMPTY_BODY_UPDATE.count);
    await updateOldestRows(ctx, updates, EMPTY_BODY_UPDATE);
    await updateOldestRows(ctx, updates, BEFORE_ACCIDENT);
    const command = await breakArchiving(ctx);
    ctx.plant(
      'archive_command is changed to one that fails, so no WAL reaches the archive from now on',
      hasRow(primary, "SELECT WHERE current_setting('archive_command') = $1", command),
    );
    const accident = () => causeAccident(ctx, workload, 'update');
    await updateInOlderTransaction(ctx, updates, accident, { count: 9 });
    await waitForArchiveFailure(ctx);
    await updateOldestRows(ctx, updates, AFTER_ACCIDENT);
    const expectNotBlocked = await updateRowsDuringRepair(ctx, workload, updates);
    await expectAvailableDuring(ctx, workload, () => ctx.repair());
    expectNotBlocked();
    await workload.stop();
    await expectRestored(ctx, workload, primary, updates);
    await expectLasting(ctx, { primary });
  },
};

export default [rowsDeleted, archivingStopped];
