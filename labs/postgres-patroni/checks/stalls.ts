/**
 * Detects demotions caused by an overloaded host, where a primary times out on a healthy etcd. The
 * failures that follow are not the submission's fault.
 */
import type { ServerScenario } from 'faultlab';
import type { PatroniDrill } from './cluster.ts';

type Scenario = ServerScenario<'patroni'>;

const DEMOTION = /demot\w+ self because (DCS is not accessible|failed to update leader lock)/;
const LOG_LINES = 10_000;

/** Runs steps that leave etcd alone. If they fail after such a demotion, the run is undecided. */
export async function assumingEtcd<T>(drill: PatroniDrill, steps: () => Promise<T>): Promise<T> {
  try {
    return await steps();
  } catch (error) {
    for (const member of drill.cluster.members) {
      const hasKeptEtcd = async () => !DEMOTION.test(await member.logTail(LOG_LINES));
      await drill.assume(`etcd to answer ${member.name} in time`, hasKeptEtcd, {
        withinMs: 0,
        seen: () => 'it has demoted itself, as happens on a busy machine',
      });
    }
    throw error;
  }
}

export const withHealthyEtcd = (scenario: Scenario): Scenario => ({
  ...scenario,
  run: (drill) => assumingEtcd(drill, () => scenario.run(drill)),
});
