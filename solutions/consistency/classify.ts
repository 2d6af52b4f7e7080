/** Part D: a guarantee holds if it survives the experiments that break it on any weaker store. */
import { concat } from './compose.ts';
import {
  type Experiment,
  GUARANTEES,
  type Guarantee,
  ISOLATIONS,
  type Isolation,
  type Run,
} from './contract.ts';
import {
  blindRetry,
  earlyAck,
  lateFsync,
  localReads,
  noWriteBack,
  sloppyQuorum,
  wallClock,
} from './faults.ts';
import { anySession, linearizable, sequential } from './guarantees.ts';
import {
  dirtyRead,
  fracturedRead,
  longFork,
  lostUpdate,
  staleSnapshot,
  writeSkew,
} from './isolation.ts';

async function unrefutedClaims<Claim>(
  run: Run<Claim>,
  claims: readonly Claim[],
  experiments: readonly Experiment[],
) {
  let kept = claims;
  for (const experiment of experiments) {
    const broken = await run(experiment);
    kept = kept.filter((claim) => !broken.includes(claim));
    if (kept.length === 0) break;
  }
  return kept;
}

export async function classify(run: Run<Guarantee>): Promise<readonly Guarantee[]> {
  return unrefutedClaims(run, GUARANTEES, [anySession, sequential, linearizable]);
}

export async function classifyIsolation(run: Run<Isolation>): Promise<readonly Isolation[]> {
  const weak = concat(dirtyRead, fracturedRead, lostUpdate);
  const strong = concat(longFork, writeSkew, staleSnapshot);
  return unrefutedClaims(run, ISOLATIONS, [weak, strong]);
}

/** Runs the stages that guess the leader first, while all nodes still agree on the leader. */
export async function audit(run: Run<Guarantee>): Promise<boolean> {
  const experiments = [
    concat(localReads, sloppyQuorum, wallClock),
    concat(earlyAck, lateFsync),
    concat(blindRetry, noWriteBack),
  ];
  const kept = await unrefutedClaims(run, ['linearizable'], experiments);
  return kept.length > 0;
}
