/** Part C, continued: a zombie worker or a delayed rename races with a second event. */

import type { Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { restartAll } from '../../kit/faults.ts';
import {
  type LateRenameCase,
  renameAfterSecondWriter,
  renameAfterZombie,
  renameIntoNextJob,
  runWithLateRenames,
} from '../checks/late-renames.ts';
import { SWARM_SEEDS } from '../checks/seeds.ts';
import type { MapReduceCluster, MapReduceContract } from '../checks/types.ts';
import { withWorkers, workersOf } from '../checks/workers.ts';
import { runZombieRace, ZOMBIE_RACES } from '../checks/zombie-races.ts';
import { swarmOf } from './h-swarm.ts';

function replaceWorkers(cluster: MapReduceCluster): void {
  for (const worker of workersOf(cluster)) cluster.wipe(worker);
  restartAll(cluster, workersOf(cluster));
}

const LATE_RENAMES: readonly LateRenameCase[] = [
  // A backup attempt is reported while the rename is on its way.
  { words: 250, lateForMs: 4000 },
  { words: 400, lateForMs: 4000 },
  { words: 850, lateForMs: 4000 },
  // The rename goes unanswered for so long that a solution may give it up.
  { lateForMs: 4500 },
  { lostForMs: 3000, lateForMs: 4500 },
  { lostForMs: 7000, lateForMs: 4500 },
  // The first rename takes effect, and no reply says so.
  { words: 250, lateForMs: 8000, affectsAllFiles: true },
  // An older attempt is reported as failed.
  { lateForMs: 4500, failsAt: 'fetch' },
  { lateForMs: 4500, failsAt: 'reduce begins' },
  // The worker of the chosen attempt is gone.
  { lateForMs: 4500, onFirstRename: replaceWorkers },
];

const RENAME_CASES = [
  ...LATE_RENAMES.map(
    (renames) => (cluster: MapReduceCluster) => runWithLateRenames(cluster, renames),
  ),
  (cluster: MapReduceCluster) => {
    renameIntoNextJob(cluster);
    renameAfterZombie(cluster);
    renameAfterSecondWriter(cluster);
  },
];

export const races: readonly Scenario<MapReduceContract>[] = [
  {
    id: 'C7',
    title: 'a late rename does no harm, whatever happens while it is on its way',
    points: 3,
    nodes: withWorkers(3),
    sizes: [3, 2].map(withWorkers),
    seeds: seedsFor(RENAME_CASES, 2),
    hint: 'a rename has got no reply: which file will it find when it arrives after all?',
    run: (cluster) => pickBySeed(cluster, RENAME_CASES)(cluster),
  },
  {
    id: 'C8',
    title: 'a paused worker changes nothing, at whichever step of the others it continues',
    points: 2,
    nodes: withWorkers(3),
    seeds: seedsFor(ZOMBIE_RACES),
    hint: 'which files and tasks does the zombie touch, and whose are they by now?',
    run: (cluster) => runZombieRace(cluster, pickBySeed(cluster, ZOMBIE_RACES)),
  },
  {
    id: 'C9',
    title: 'jobs survive any mix of the faults so far, and of late messages',
    points: 2,
    seeds: SWARM_SEEDS,
    hint: 'which message is about an attempt or a job that is over?',
    ...swarmOf('C'),
  },
];
