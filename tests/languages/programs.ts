/** The programs in Go that test the Raft labs, as modules that can be built. */
import { join } from 'node:path';
import { readMitSolution } from '../../cli/workspace/mit-solution.ts';
import { applyEdit } from '../../grader/bundler/loaded-bundle.ts';
import { givenFilesIn } from '../../grader/lab/language.ts';
import { loadLab } from '../../grader/lab/load.ts';
import { type Mutant, mutantsIn } from '../../grader/lab/mutant.ts';
import type { GoModule } from '../../grader/languages/go/build.ts';
import { readText } from '../../grader/os/files.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { readModule } from '../../grader/submission/foreign.ts';

const REFERENCE = join(solutionFolder('raft'), 'go');
const ETCD_RAFT = join(import.meta.dirname, 'etcd-raft');

const RAFT = await loadLab('raft');

/** Our Raft in the shapes of 6.5840, as `lab start raft --from` lays it out. */
export function mitExample(edits: Mutant['edit'] = []): GoModule {
  const files = readMitSolution(join(solutionFolder('raft'), 'mit'));
  for (const [name, path] of givenFilesIn('go', RAFT)) files.set(name, readText(path));
  return withEdits(files, edits);
}

/** The etcd/raft adapter. Unlike a submission, it has its own `main` and external dependencies. */
export async function etcdRaft(edits: Mutant['edit'] = []): Promise<GoModule> {
  const files = await readModule('go', RAFT, { folder: ETCD_RAFT });
  files.delete('contract.go');
  for (const name of ['go.mod', 'go.sum']) files.set(name, readText(join(ETCD_RAFT, name)));
  for (const name of ['journal.go', 'log.go']) files.set(name, readText(join(REFERENCE, name)));
  return withEdits(files, edits);
}

function withEdits(files: Map<string, string>, edits: Mutant['edit']): GoModule {
  for (const edit of edits) files.set(edit.file, applyEdit(files.get(edit.file) ?? '', edit));
  return files;
}

export const etcdRaftWithMembership = () =>
  etcdRaft([
    {
      file: 'membership.go',
      find: 'isMembershipEnabled = false',
      replace: 'isMembershipEnabled = true',
    },
  ]);

const settingMutant = mutantsIn('raft.go');

export const UNSAFE_ETCD_SETTINGS: readonly Mutant[] = [
  mutantsIn('journal.go')('no-fsync', {
    bug: 'The log is never synced.',
    killedBy: 'C1',
    find: 'return disk.Fsync(journalFile)',
    replace: 'return nil',
  }),
  settingMutant('lease-reads', {
    bug: 'Reads rely on a lease, which a paused leader outlives.',
    killedBy: 'E5',
    find: 'ReadOnlySafe',
    replace: 'ReadOnlyLeaseBased',
  }),
  settingMutant('no-pre-vote', {
    bug: 'A node that was cut off comes back with a higher term.',
    killedBy: 'E1',
    find: 'PreVote: true',
    replace: 'PreVote: false',
  }),
  settingMutant('no-check-quorum', {
    bug: 'A leader that hears nobody stays leader.',
    killedBy: 'E2',
    find: 'CheckQuorum: true',
    replace: 'CheckQuorum: false',
  }),
];

const inMitRaft = mutantsIn('raft/raft.go');
const inMitReplication = mutantsIn('raft/replication.go');

/** The package `mit` saves and applies on behalf of a Raft, and must hide none of its bugs there. */
export const MIT_MUTANTS: readonly Mutant[] = [
  inMitRaft('unsaved-vote', {
    bug: 'A vote is not saved.',
    killedBy: 'C5',
    find: 'rf.VotedFor = args.Candidate\n\t\trf.persist()',
    replace: 'rf.VotedFor = args.Candidate',
  }),
  inMitReplication('unsaved-entries', {
    bug: 'A follower does not save its entries.',
    killedBy: 'C1',
    find: 'args.Entries[i:]...)\n\t\t\trf.persist()',
    replace: 'args.Entries[i:]...)',
  }),
  inMitRaft('unsaved-snapshot', {
    bug: 'The state is saved without the snapshot.',
    killedBy: 'D3',
    find: 'Save(state.Bytes(), rf.snapshot)',
    replace: 'Save(state.Bytes(), nil)',
  }),
  inMitRaft('conflict-kept', {
    bug: 'Entries after a snapshot are kept, although the log conflicts with it.',
    killedBy: 'D7',
    find: 'if rf.has(index, term) {',
    replace: 'if index <= rf.lastIndex() {',
  }),
];
