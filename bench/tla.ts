/**
 * Measures how fast `faultlab/tla` explores states, and in how much memory: two-phase commit and
 * Paxos, both from tla/testdata. CPU seconds of this process, including parsing and compiling.
 * `TLA_STATES=10000000` measures the memory of one large search instead.
 *
 * Run: npm run bench -- tla
 */
import { type CheckOptions, check, type ModelSources } from '../grader/tla/index.ts';
import { sampleModel } from '../grader/tla/testing/models.ts';

const MB = 2 ** 20;

function commitModel(members: number, editConfig = (config: string) => config): ModelSources {
  const names = Array.from({ length: members }, (_, i) => `m${i + 1}`);
  return sampleModel('Commit', (config) =>
    editConfig(config).replace('{m1, m2, m3}', `{${names}}`),
  );
}

/** @returns the number of distinct states */
function measure(model: ModelSources, options?: CheckOptions): number {
  const startUs = process.cpuUsage().user;
  const { outcome, distinct, generated } = check(model, options);
  const seconds = (process.cpuUsage().user - startUs) / 1e6;
  const rate = Math.round(generated / seconds / 1000);
  console.log(
    `${model.specification.name.padEnd(11)} ${outcome.kind}  ${distinct} distinct, ${generated} generated  ${seconds.toFixed(2)} s  ${rate}k generated/s`,
  );
  return distinct;
}

const statesMax = Number(process.env.TLA_STATES ?? 0);
if (statesMax > 0) {
  const beforeBytes = process.memoryUsage.rss();
  const distinct = measure(
    commitModel(12, (config) => config.replace('PROPERTY Stable', '')),
    { limits: { statesMax } },
  );
  const peakBytes = process.resourceUsage().maxRSS * 1024;
  const bytesPerState = Math.round((peakBytes - beforeBytes) / distinct);
  console.log(
    `at most ${Math.round(peakBytes / MB)} MB; the process grew by ${bytesPerState} bytes a state`,
  );
} else {
  measure(commitModel(8));
  measure(sampleModel('Paxos', (config) => config.replace('SYMMETRY Names', '')));
  measure(sampleModel('Paxos', (config) => config.replace('BallotMax = 1', 'BallotMax = 2')));
}
