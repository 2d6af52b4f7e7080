/**
 * Measures the cost of a message alone: 20 seeds of 25,000 round trips between two nodes, each with
 * a timeout of a second.
 *
 * Run: npm run bench -- ping-pong
 */
import { nodeSource, openSession, scenarioOf } from '../grader/testing/run.ts';

const SEEDS = 20;
const ROUND_TRIPS = 25_000;

const files = nodeSource(`async start() {
  this.c.serve('ping', (number) => number);
  if (this.c.id !== 'n1') return;
  for (let number = 0; number < ${ROUND_TRIPS}; number++)
    if ((await this.c.call('n2', 'ping', number)) !== number) throw new Error('another reply');
}`);
const session = await openSession({ files });
const scenario = scenarioOf({ run: (cluster) => cluster.run(1e6) });

const startUsage = process.cpuUsage();
for (let seed = 1; seed <= SEEDS; seed++) {
  const { result } = await session.run(scenario, seed);
  if (result.verdict !== 'passed' || result.events < 2 * ROUND_TRIPS)
    throw new Error(JSON.stringify(result));
}
const { user, system } = process.cpuUsage(startUsage);
const messagesPerSecond = (2 * SEEDS * ROUND_TRIPS) / ((user + system) / 1e6);
console.log(`${Math.round(messagesPerSecond / 1000)} k messages for each second of CPU`);
session.close();
