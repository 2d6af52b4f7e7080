/** Part A: undo the accident, and nothing that was written after it. */
import type { ServerScenario } from 'faultlab';
import {
  causeAccident,
  expectAvailableDuring,
  setUp,
  takeBaseBackup,
  waitForArchiveFailure,
} from '../checks/accident.ts';
import {
  type Corrections,
  correctRows,
  correctRowsDuringRepair,
  expectRestored,
} from '../checks/rows.ts';

/** Rows are corrected between the base backup and the accident, and some of them again after it. */
const BEFORE_ACCIDENT = { letter: 'z', count: 18 };
const AFTER_ACCIDENT = { letter: 'y', count: 9 };

const deleted: ServerScenario = {
  id: 'A1',
  title: 'what the accident deleted is back, and what was written since is still there',
  points: 35,
  nodes: 2,
  cluster: { archive: true },
  requires: ['pg_basebackup'],
  byHand: true,
  lookAt: 'where in the log is the last moment before the accident?',
  async run(drill) {
    const workload = await setUp(drill);
    await takeBaseBackup(drill);
    const corrections: Corrections = new Map();
    await correctRows(drill, corrections, BEFORE_ACCIDENT);
    await causeAccident(drill, workload, 'delete');
    await correctRows(drill, corrections, AFTER_ACCIDENT);
    await expectAvailableDuring(drill, workload, () => drill.repair());
    await workload.stop();
    await expectRestored(drill, workload, drill.cluster.primary, corrections);
  },
};

const archivingStopped: ServerScenario = {
  id: 'A2',
  title: 'archiving had stopped without a message, and rows were changed, not deleted',
  points: 35,
  nodes: 2,
  cluster: { archive: true },
  requires: ['pg_basebackup'],
  byHand: true,
  lookAt: 'which was the last segment to reach the archive, and where are those after it?',
  async run(drill) {
    const { primary } = drill.cluster;
    const workload = await setUp(drill);
    await takeBaseBackup(drill);
    const corrections: Corrections = new Map();
    await correctRows(drill, corrections, BEFORE_ACCIDENT);
    await primary.configure({ archive_command: 'false' });
    drill.note('archiving fails from now on');
    await causeAccident(drill, workload, 'update');
    await waitForArchiveFailure(drill);
    await correctRows(drill, corrections, AFTER_ACCIDENT);
    await correctRowsDuringRepair(drill, corrections);
    await expectAvailableDuring(drill, workload, () => drill.repair());
    await workload.stop();
    await expectRestored(drill, workload, primary, corrections);
  },
};

export default [deleted, archivingStopped];
