/** Part D: concatenates the experiments of the other parts, and submits them all at once. */
import {
  type Experiment,
  GUARANTEES,
  type Guarantee,
  ISOLATIONS,
  type Isolation,
  type Run,
} from './contract.ts';
import * as faults from './faults.ts';
import * as guarantees from './guarantees.ts';
import * as isolation from './isolation.ts';
import { chain } from './script.ts';

async function unrefutedClaims<Claim>(
  claims: readonly Claim[],
  run: Run<Claim>,
  trials: Experiment[],
) {
  const refuted = (await Promise.all(trials.map(run))).flat();
  return claims.filter((claim) => !refuted.includes(claim));
}

export const classify = (run: Run<Guarantee>) =>
  unrefutedClaims(GUARANTEES, run, [chain(1500, Object.values(guarantees))]);

export const classifyIsolation = (run: Run<Isolation>) =>
  unrefutedClaims(ISOLATIONS, run, [chain(1000, Object.values(isolation))]);

export async function audit(run: Run<Guarantee>): Promise<boolean> {
  const kept = await unrefutedClaims(GUARANTEES, run, [
    chain(2000, [faults.wallClock, faults.noWriteBack, faults.lateFsync]),
    chain(5000, [faults.blindRetry, faults.localReads, faults.earlyAck]),
  ]);
  return kept.includes('linearizable');
}
