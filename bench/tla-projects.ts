/**
 * Compares the CPU time of `lab tla check` and TLC, on models of real projects with a depth limit.
 * `TLA_PROJECTS` is a folder with checkouts from GitHub,
 * each at `owner/name`; `MODEL` selects models by a pattern.
 *
 *     TLA_PROJECTS=~/src npm run bench -- tla-projects
 */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { modelAt, withDepthLimit } from '../grader/tla/testing/models.ts';
import { compareWithTlc, printComparisonHeader } from './parts/tlc-comparison.ts';

interface ProjectModel {
  /** Without the extension. */
  readonly path: string;
  /** A depth with more than 100,000 states. */
  readonly depth: number;
  /** For a project that has no configuration of its own. */
  readonly config?: string;
}

const RAFT_NAMES =
  'Follower Candidate Leader Nil RequestVoteRequest RequestVoteResponse AppendEntriesRequest AppendEntriesResponse';

const MODELS: Readonly<Record<string, ProjectModel>> = {
  'Vanlightly Raft': {
    path: 'Vanlightly/raft-tlaplus/specifications/standard-raft/Raft',
    depth: 19,
  },
  BookKeeper: { path: 'Vanlightly/bookkeeper-tlaplus/LedgerChaining', depth: 20 },
  'ongardie Raft': {
    path: 'ongardie/raft.tla/raft',
    depth: 9,
    config: `SPECIFICATION Spec CONSTANTS Server = {a, b, c} Value = {v} ${RAFT_NAMES.replace(/\w+/g, '$& = $&')}`,
  },
  'etcd Raft': { path: 'etcd-io/raft/tla/MCetcdraft', depth: 10 },
  pingcap: { path: 'pingcap/tla-plus/DistributedTransaction/Test1', depth: 16 },
  'Kafka KIP-966': {
    path: 'Vanlightly/kafka-tlaplus/kafka_data_replication/kraft/kip-966/kafka_replication_kip_966',
    depth: 11,
  },
};

const { TLA_PROJECTS = '', TLA2TOOLS_JAR, MODEL = '' } = process.env;
if (!existsSync(TLA_PROJECTS) || !TLA2TOOLS_JAR) {
  console.log('skipped: set TLA2TOOLS_JAR, and TLA_PROJECTS to a folder with the checkouts');
  process.exit(0);
}

printComparisonHeader();
for (const [name, { path, depth, config }] of Object.entries(MODELS)) {
  if (!new RegExp(MODEL).test(name)) continue;
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-project-'));
  try {
    cpSync(dirname(join(TLA_PROJECTS, path)), folder, { recursive: true, dereference: true });
    const projectConfig = config ?? readFileSync(join(TLA_PROJECTS, `${path}.cfg`), 'utf8');
    // TLC refuses a second CHECK_DEADLOCK.
    const baseConfig = projectConfig.replace(/^CHECK_DEADLOCK\b.*?\b(TRUE|FALSE)\b/ms, '');
    const unboundedModel = modelAt(
      join(TLA_PROJECTS, `${path}.tla`),
      `${baseConfig}\nCHECK_DEADLOCK FALSE`,
    );
    const boundedModel = withDepthLimit(unboundedModel, depth);
    for (const file of [boundedModel.specification, boundedModel.config])
      writeFileSync(join(folder, file.name), file.text);
    compareWithTlc(name, folder, 'DepthBounded.tla', 'DepthBounded.cfg');
  } finally {
    rmSync(folder, { recursive: true });
  }
}
