/** Known bugs of membership changes, each planted in the reference solution. */
import { defineMutants, mutantsIn } from 'faultlab';
import { USE_INDEPENDENT_SOLUTION, WITHOUT_PRE_VOTE } from './variants.ts';

const raftMutant = mutantsIn('raft.ts');
const leaderMutant = mutantsIn('leader.ts');
const logMutant = mutantsIn('log.ts');
const quorumMutant = mutantsIn('quorum.ts');
const independentRaft = mutantsIn('alternatives/independent/raft.ts');
const independentJournal = mutantsIn('alternatives/independent/journal.ts');

const BOTH_MAJORITIES = 'Math.min(majorityValue(voters), majorityValue(oldVoters))';
const MAY_CAMPAIGN = 'if (isVoter(configuration, this.#node.id)) return true;';
const PENDING_CHANGE_GUARD =
  'if (index > commitIndex || isJoint(configuration) || this.isTransferring)';
const CAUGHT_UP_CHECK =
  'return matchIndex > 0 && matchIndex >= this.#server.commitIndex() - LAG_MAX;';
const STEP_DOWN =
  'else if (!isVoter(configuration, this.#server.node.id)) this.#server.stepDown(this.#term);';
const INSTALL_SNAPSHOT_GUARD = 'if (this.#follow(args.term) && index > this.#commitIndex) {';
const MEMBERS = 'membersOf(this.#configuration).filter';
const GIVE_UP_TRANSFER =
  'if (nowMs > (this.#transfer?.untilMs ?? Infinity)) this.#transfer = undefined;';

export default defineMutants([
  // ── Part A: learners ──────────────────────────────────────────────────────────────────────────
  raftMutant('last-term-not-reported', {
    bug: 'inspect() still has only the fields of the Raft lab.',
    killedBy: 'A1',
    find: '      lastLogTerm: this.#log.lastTerm,\n',
    replace: '',
  }),
  raftMutant('replies-before-fsync', {
    bug: 'A reply leaves while the vote or the entries are still being written.',
    killedBy: 'A1',
    find: 'const reply = handle();\n    await this.#storage.sync();',
    replace: 'const reply = handle();',
  }),
  raftMutant('only-commands-applied', {
    bug: 'Entries without a command are not reported to the state machine.',
    killedBy: 'A1',
    find: "this.#node.emit('apply'",
    replace: "if (entry.command !== null) this.#node.emit('apply'",
  }),
  leaderMutant('sends-to-all-peers', {
    bug: 'The leader replicates to `node.peers`, members or not.',
    killedBy: 'A1',
    common: true,
    find: MEMBERS,
    replace: 'this.#server.node.peers.filter',
  }),
  leaderMutant('learners-get-nothing', {
    bug: 'The leader replicates only to voters.',
    killedBy: 'A2',
    find: MEMBERS,
    replace: '[...this.#configuration.voters, ...this.#configuration.oldVoters].filter',
  }),
  raftMutant('configurations-not-applied', {
    bug: 'Entries with a configuration are not reported to the state machine.',
    killedBy: 'A2',
    find: "this.#node.emit('apply'",
    replace: "if (!entry.configuration) this.#node.emit('apply'",
  }),
  logMutant('configuration-not-recovered', {
    bug: 'After a boot, a server has the configuration of its snapshot, whatever follows in its log.',
    killedBy: 'A2',
    common: true,
    find: '    this.#entries = [...entries];\n    this.#latest = this.configurationAt(this.lastIndex);',
    replace: '    this.#entries = [...entries];\n    this.#latest = snapshot;',
  }),
  leaderMutant('silent-learner-given-up', {
    bug: 'The leader stops sending to a learner that has not answered for 10 s.',
    killedBy: 'A2',
    find: '    progress.hasRequestInFlight = true;',
    replace: `    if (!isVoter(this.#configuration, id) && performance.now() - progress.heardMs > 10_000) return;
    progress.hasRequestInFlight = true;`,
  }),
  leaderMutant('learners-count-for-commits', {
    bug: 'The copies of learners count towards a commit.',
    killedBy: 'A3',
    common: true,
    find: 'return quorumValue(this.#configuration, (id)',
    replace:
      'return quorumValue({ ...this.#configuration, voters: [...this.#configuration.voters, ...this.#configuration.learners] }, (id)',
  }),
  raftMutant('votes-of-learners-count', {
    bug: 'A candidate asks all members, and counts whoever says yes.',
    killedBy: 'A3',
    edit: [
      {
        find: 'of votersOf(latestConfiguration.configuration).filter',
        replace:
          'of [...votersOf(latestConfiguration.configuration), ...latestConfiguration.configuration.learners].filter',
      },
      {
        find: 'isQuorum(latestConfiguration.configuration, granted)',
        replace: '2 * granted.size > latestConfiguration.configuration.voters.length',
      },
      {
        find: 'if (!isVoter(this.#log.latestConfiguration.configuration, voter)) return;',
        replace: '',
      },
    ],
  }),
  raftMutant('learners-campaign', {
    bug: 'A learner campaigns when its election timer fires.',
    killedBy: 'A2',
    find: MAY_CAMPAIGN,
    replace:
      'if (isVoter(configuration, this.#node.id) || configuration.learners.includes(this.#node.id)) return true;',
  }),
  leaderMutant('changes-overlap', {
    bug: 'A second change is accepted before the first is committed.',
    killedBy: 'A4',
    common: true,
    find: PENDING_CHANGE_GUARD,
    replace: 'if (isJoint(configuration) || this.isTransferring)',
  }),
  raftMutant('follower-says-yes', {
    bug: 'A server that does not lead accepts a change, and does nothing.',
    killedBy: 'A4',
    find: 'changeMembers(members) ?? false',
    replace: 'changeMembers(members) ?? true',
  }),
  leaderMutant('followers-never-dropped', {
    bug: 'The leader keeps replicating to a server that it has removed.',
    killedBy: 'A4',
    find: 'if (!others.includes(id)) this.#followers.delete(id);',
    replace: 'void id;',
  }),

  // ── Part B: one voter at a time ───────────────────────────────────────────────────────────────
  quorumMutant('half-is-a-majority', {
    bug: 'Half of an even number of voters is taken for a majority.',
    killedBy: 'B1',
    find: 'Math.floor(ids.length / 2)',
    replace: 'Math.floor((ids.length - 1) / 2)',
  }),
  leaderMutant('commits-only-on-replies', {
    bug: 'The commit index moves only when a reply comes, so a single voter never commits.',
    killedBy: 'B1',
    find: '      this.#durableIndex = index;\n      this.#advanceCommit();',
    replace: '      this.#durableIndex = index;',
  }),
  leaderMutant('promotes-whoever-is-named', {
    bug: 'A new voter need not be a learner, nor have anything of the log.',
    killedBy: 'B2',
    common: true,
    find: CAUGHT_UP_CHECK,
    replace: 'return true;',
  }),
  leaderMutant('lag-not-looked-at', {
    bug: 'A learner that has once answered counts as caught up.',
    killedBy: 'B2',
    find: CAUGHT_UP_CHECK,
    replace: 'return matchIndex > 0;',
  }),
  leaderMutant('lag-hidden-by-commit-index-0', {
    bug: 'A learner is promoted however far it lags, and inspect() always reports commitIndex 0.',
    killedBy: 'B2',
    edit: [
      { find: CAUGHT_UP_CHECK, replace: 'return matchIndex > 0;' },
      { file: 'raft.ts', find: 'commitIndex: this.#commitIndex,', replace: 'commitIndex: 0,' },
    ],
  }),
  leaderMutant('lag-by-next-index', {
    bug: 'Whether a learner has caught up is read from nextIndex, which a new leader only guesses.',
    killedBy: 'B2',
    find: 'this.#followers.get(id)?.matchIndex ?? 0',
    replace: '(this.#followers.get(id)?.nextIndex ?? 1) - 1',
  }),
  leaderMutant('promotes-only-when-level', {
    bug: 'A learner must have the very last entry, which it never has under load.',
    killedBy: 'B2',
    find: CAUGHT_UP_CHECK,
    replace: 'return matchIndex === this.#log.lastIndex;',
  }),
  {
    name: 'idle-learner-not-promoted',
    bug: 'A learner counts as caught up only if its matchIndex has grown within the last second.',
    killedBy: 'B2',
    edit: [
      {
        find: 'if (reply.success) progress.matchIndex',
        replace: `if (reply.success && endIndex > progress.matchIndex) progress.grownMs = performance.now();
    if (reply.success) progress.matchIndex`,
      },
      {
        find: 'return matchIndex > 0 &&',
        replace: 'return performance.now() - this.#followers.get(id)?.grownMs < 1000 &&',
      },
    ].map((edit) => ({ file: 'leader.ts', ...edit })),
  },
  raftMutant('learners-refuse-to-vote', {
    bug: 'A server that takes itself for a learner gives no vote.',
    killedBy: 'B3',
    common: true,
    find: 'args.term === this.#term && canVote &&',
    replace:
      'args.term === this.#term && canVote && isVoter(this.#log.latestConfiguration.configuration, this.#node.id) &&',
  }),
  raftMutant('no-vote-for-strangers', {
    bug: 'A server votes only for candidates that are voters in its own configuration.',
    killedBy: 'B3',
    find: 'args.term === this.#term && canVote &&',
    replace:
      'args.term === this.#term && canVote && isVoter(this.#log.latestConfiguration.configuration, args.candidateId) &&',
  }),
  raftMutant('follows-no-stranger', {
    bug: 'A voter takes entries only from leaders that are voters in its own configuration.',
    killedBy: 'B3',
    find: '    const { prevLogIndex, prevLogTerm, entries } = args;\n',
    replace: `    const { prevLogIndex, prevLogTerm, entries } = args;
    const { configuration } = this.#log.latestConfiguration;
    if (isVoter(configuration, this.#node.id) && !isVoter(configuration, args.leaderId)) return { term: this.#term, success: false };
`,
  }),
  logMutant('configuration-outlives-its-entry', {
    bug: 'The configuration is set when its entry is appended, and stays when that is replaced.',
    killedBy: 'B4',
    common: true,
    isExample: true,
    find: '...entries);\n    this.#latest = this.configurationAt(this.lastIndex);',
    replace:
      '...entries);\n    if (entries.some((entry) => entry.configuration)) this.#latest = this.configurationAt(this.lastIndex);',
  }),
  raftMutant('acts-on-the-committed', {
    bug: 'A server reports the last committed configuration, not the last one in its log.',
    killedBy: 'A2',
    find: 'configuration: this.#log.latestConfiguration.configuration,',
    replace:
      'configuration: (this.#leader ? this.#log.latestConfiguration : this.#log.configurationAt(this.#commitIndex)).configuration,',
  }),
  leaderMutant('change-before-own-entry', {
    bug: 'A new leader accepts a change as soon as the last configuration in its log is committed.',
    killedBy: 'B5',
    common: true,
    find: '    if (commitIndex < this.#noopIndex) return false;\n',
    replace: '',
  }),
  leaderMutant('no-first-entry', {
    bug: 'A new leader appends no no-op, so it refuses every change until a command comes.',
    killedBy: 'B5',
    find: 'this.#noopIndex = this.append({ command: null });',
    replace: 'this.#noopIndex = this.#log.lastIndex + 1;\n    this.#trackMembers(this.#noopIndex);',
  }),
  leaderMutant('removed-leader-counts-itself', {
    bug: 'A leader counts its own copy, whether or not it is a voter.',
    killedBy: 'B6',
    common: true,
    find: 'return quorumValue(this.#configuration, (id)',
    replace:
      'return quorumValue({ ...this.#configuration, voters: [...new Set([...this.#configuration.voters, this.#server.node.id])] }, (id)',
  }),
  leaderMutant('removed-leader-stays', {
    bug: 'A leader that has removed itself never steps down.',
    killedBy: 'B6',
    find: STEP_DOWN,
    replace: '',
  }),
  leaderMutant('demoted-leader-stays', {
    bug: 'A leader steps down when it is no member, but not when it is a learner.',
    killedBy: 'B6',
    find: '!isVoter(configuration, this.#server.node.id)',
    replace: '!membersOf(configuration).includes(this.#server.node.id)',
  }),
  raftMutant('only-voters-campaign', {
    bug: 'A server that is not in its latest configuration never campaigns, even if that is not committed.',
    killedBy: 'B7',
    common: true,
    find: 'return index > this.#commitIndex && isVoter(previous, this.#node.id);',
    replace: 'return false;',
  }),
  raftMutant('own-vote-always-counts', {
    bug: 'A candidate counts its own vote, although it is not in its configuration.',
    killedBy: 'B7',
    find: 'isQuorum(latestConfiguration.configuration, granted)',
    replace:
      '(latestConfiguration.configuration.oldVoters.length > 0 ? isQuorum(latestConfiguration.configuration, granted) : 2 * granted.size > latestConfiguration.configuration.voters.length)',
  }),
  {
    name: 'removed-server-disturbs',
    bug: 'There is no pre-vote, and a server that hears a leader still takes any higher term.',
    killedBy: 'B8',
    common: true,
    edit: [WITHOUT_PRE_VOTE],
  },
  leaderMutant('counts-by-the-committed', {
    bug: 'A leader reports its latest configuration, but counts by the last committed one.',
    killedBy: 'B6',
    find: 'return quorumValue(this.#configuration, (id)',
    replace:
      'return quorumValue(this.#log.configurationAt(this.#server.commitIndex()).configuration, (id)',
  }),
  raftMutant('no-vote-for-supposed-learner', {
    bug: 'A server refuses a candidate that is only a learner in its own configuration.',
    killedBy: 'B3',
    find: 'const voteGranted = args.term === this.#term && canVote',
    replace: `const { configuration } = this.#log.latestConfiguration;
    const isLearner = configuration.learners.includes(args.candidateId) && !isVoter(configuration, args.candidateId);
    const voteGranted = !isLearner && args.term === this.#term && canVote`,
  }),

  raftMutant('refusal-term-ignored', {
    bug: 'A candidate ignores the term of a refused pre-vote, so the longest log stays in an old term.',
    killedBy: 'B7',
    find: 'if (reply.term > this.#term) this.#stepDown(reply.term);',
    replace: '',
  }),
  raftMutant('learner-vote-not-saved', {
    bug: 'A server that takes itself for no voter writes its term, but not its vote.',
    killedBy: 'B7',
    find: 'votedFor: this.#votedFor, snapshot',
    replace:
      'votedFor: isVoter(this.#log.latestConfiguration.configuration, node.id) ? this.#votedFor : null, snapshot',
  }),
  leaderMutant('own-copy-counts-before-fsync', {
    bug: 'A leader counts its own copy of an entry that it is still writing.',
    killedBy: 'B7',
    find: 'this.#quorumValue(this.#durableIndex,',
    replace: 'this.#quorumValue(this.#log.lastIndex,',
  }),

  // ── Part C: joint consensus ───────────────────────────────────────────────────────────────────
  quorumMutant('jumps-to-the-new-voters', {
    bug: 'Any change is made in one step.',
    killedBy: 'C1',
    find: 'added.length + removed.length > 1',
    replace: 'false',
  }),
  quorumMutant('swap-is-one-step', {
    bug: 'A change that keeps the number of voters within one is made in one step.',
    killedBy: 'C1',
    common: true,
    find: 'added.length + removed.length > 1',
    replace: 'Math.max(added.length, removed.length) > 1',
  }),
  leaderMutant('leaves-joint-too-early', {
    bug: 'The second entry is appended at the next commit, whichever entry that is.',
    killedBy: 'C3',
    find: '    if (index > this.#server.commitIndex()) return;\n    if (isJoint',
    replace:
      '    if (index > this.#server.commitIndex() && !isJoint(configuration)) return;\n    if (isJoint',
  }),
  quorumMutant('only-the-new-majority', {
    bug: 'In joint consensus, only the new voters are counted.',
    killedBy: 'C2',
    find: BOTH_MAJORITIES,
    replace: 'majorityValue(voters)',
  }),
  quorumMutant('only-the-old-majority', {
    bug: 'In joint consensus, only the old voters are counted.',
    killedBy: 'C2',
    find: BOTH_MAJORITIES,
    replace: 'majorityValue(oldVoters.length > 0 ? oldVoters : voters)',
  }),
  quorumMutant('majority-of-the-union', {
    bug: 'A joint quorum is one majority of all old and new voters together.',
    killedBy: 'C2',
    common: true,
    find: BOTH_MAJORITIES,
    replace: 'majorityValue([...new Set([...voters, ...oldVoters])])',
  }),
  raftMutant('elected-by-the-new-alone', {
    bug: 'Commits need both majorities, but an election only that of the new voters.',
    killedBy: 'C2',
    find: 'isQuorum(latestConfiguration.configuration, granted)',
    replace: 'isQuorum({ ...latestConfiguration.configuration, oldVoters: [] }, granted)',
  }),
  leaderMutant('finishes-only-its-own-change', {
    bug: 'Only the leader that has appended a joint configuration leaves it.',
    killedBy: 'C3',
    common: true,
    find: '    if (isJoint(configuration))\n',
    replace:
      '    if (isJoint(configuration) && index < this.#noopIndex) return;\n    if (isJoint(configuration))\n',
  }),
  leaderMutant('deposed-leader-leaves-joint', {
    bug: 'A leader whose fsync ends after it is deposed still commits, and appends the second entry.',
    killedBy: 'C3',
    find: '    if (this.#hasEnded) return;\n',
    replace: '',
  }),
  raftMutant('demoted-old-voter-omits-own-vote', {
    bug: 'A candidate that is among the learners does not count its own vote, even as an old voter.',
    killedBy: 'C3',
    find: 'new Set([id])',
    replace: 'new Set(latestConfiguration.configuration.learners.includes(id) ? [] : [id])',
  }),

  raftMutant('old-voter-stops-campaigning', {
    bug: 'An old voter stops campaigning as soon as it has the entry that leaves joint consensus.',
    killedBy: 'C3',
    find: 'isVoter(previous, this.#node.id)',
    replace: 'previous.voters.includes(this.#node.id)',
  }),
  leaderMutant('demoted-voters-dropped', {
    bug: 'The entry that leaves joint consensus drops the old voters from the learners too.',
    killedBy: 'C3',
    find: '{ ...configuration, oldVoters: [] }',
    replace:
      '{ ...configuration, oldVoters: [], learners: configuration.learners.filter((id) => !configuration.oldVoters.includes(id)) }',
  }),

  // ── Part D: snapshots ─────────────────────────────────────────────────────────────────────────
  raftMutant('snapshot-has-the-latest', {
    bug: 'A snapshot gets the latest configuration, which may be after its index and uncommitted.',
    killedBy: 'D1',
    common: true,
    find: 'const { configuration } = this.#log.configurationAt(index);',
    replace: 'const { configuration } = this.#log.latestConfiguration;',
  }),
  raftMutant('snapshot-drops-the-old-voters', {
    bug: 'A snapshot keeps the voters and the learners, but not that the configuration is joint.',
    killedBy: 'D1',
    find: 'const { configuration } = this.#log.configurationAt(index);',
    replace:
      'const configuration = { ...this.#log.configurationAt(index).configuration, oldVoters: [] };',
  }),
  raftMutant('snapshot-not-saved', {
    bug: 'A snapshot reaches the disk only with the next entry.',
    killedBy: 'D1',
    find: '    this.#log.compact({ index, term, data, configuration });\n    this.#storage.save();\n  }',
    replace: '    this.#log.compact({ index, term, data, configuration });\n  }',
  }),
  logMutant('install-keeps-the-members', {
    bug: 'A snapshot from the leader replaces the log, but not the configuration that the server acts on.',
    killedBy: 'D2',
    common: true,
    find: '    this.#snapshot = snapshot;\n    this.#latest = this.configurationAt(this.lastIndex);\n  }\n}',
    replace: '    this.#snapshot = snapshot;\n  }\n}',
  }),
  logMutant('discarded-configuration-stays', {
    bug: 'A snapshot replaces a longer log, whose last configuration stays because its index is higher.',
    killedBy: 'D2',
    find: '    this.#snapshot = snapshot;\n    this.#latest = this.configurationAt(this.lastIndex);\n  }\n}',
    replace:
      '    this.#snapshot = snapshot;\n    if (this.#latest.index <= snapshot.index) this.#latest = snapshot;\n  }\n}',
  }),
  logMutant('snapshot-overrides-later-entries', {
    bug: 'After a snapshot, its configuration holds, although the log has a later one.',
    killedBy: 'D1',
    find: '    this.#snapshot = snapshot;\n    this.#latest = this.configurationAt(this.lastIndex);\n  }\n}',
    replace: '    this.#snapshot = snapshot;\n    this.#latest = snapshot;\n  }\n}',
  }),
  raftMutant('install-overrides-later-configuration', {
    bug: 'A snapshot from the leader sets the configuration, although the entries after it have a later one.',
    killedBy: 'D2',
    find: '      this.#restore(this.#log.snapshot);',
    replace:
      '      Object.assign(this.#log.latestConfiguration, { index, configuration });\n      this.#restore(this.#log.snapshot);',
  }),
  raftMutant('receiver-keeps-its-configuration', {
    bug: 'A server stores a received snapshot with the configuration that it had itself.',
    killedBy: 'D2',
    find: 'this.#log.compact({ index, term, data, configuration });\n      this.#storage.save();\n      this.#restore',
    replace:
      'this.#log.compact({ index, term, data, configuration: this.inspect().configuration });\n      this.#storage.save();\n      this.#restore',
  }),
  raftMutant('received-snapshot-not-saved', {
    bug: 'A snapshot from the leader reaches the disk only with the next entry or term.',
    killedBy: 'D2',
    find: '      this.#storage.save();\n      this.#restore(',
    replace: '      this.#restore(',
  }),
  {
    name: 'snapshot-promotes-wrong-learner',
    bug: 'A snapshot in which any known learner is a voter lets its receiver campaign.',
    killedBy: 'D2',
    edit: [
      {
        find: INSTALL_SNAPSHOT_GUARD,
        replace: `${INSTALL_SNAPSHOT_GUARD}\n      this.isPromoted = this.#log.latestConfiguration.configuration.learners.some((id) => isVoter(configuration, id));`,
      },
      { find: MAY_CAMPAIGN, replace: `if (this.isPromoted) return true;\n    ${MAY_CAMPAIGN}` },
      {
        find: 'if (firstNew >= 0) {',
        replace:
          'if (firstNew >= 0) {\n      if (entries.some((entry) => entry.configuration)) this.isPromoted = false;',
      },
    ].map((edit) => ({ file: 'raft.ts', ...edit })),
  },
  independentRaft('outgoing-voter-ignores-snapshot', {
    bug: 'A server ignores a joint snapshot in which it is only an old voter.',
    killedBy: 'D2',
    // The reference reports the commit of a joint configuration only together with the next one.
    edit: [
      USE_INDEPENDENT_SOLUTION,
      {
        find: 'if (this.#follow(args.term) && index > this.#lastApplied) {',
        replace: `const { voters, learners, oldVoters } = configuration;
    const isOutgoing = oldVoters.includes(this.#node.id) && ![...voters, ...learners].includes(this.#node.id);
    if (this.#follow(args.term) && index > this.#lastApplied && !isOutgoing) {`,
      },
    ],
  }),

  leaderMutant('reply-confirms-newer-snapshot', {
    bug: 'The reply to a snapshot counts for the one that the leader has by then.',
    killedBy: 'D2',
    find: 'endIndex: index }',
    replace: 'endIndex: this.#log.snapshot.index }',
  }),

  // ── Part E: the transfer of leadership ────────────────────────────────────────────────────────
  leaderMutant('timeout-now-at-once', {
    bug: 'The target is told to campaign before its log is complete.',
    killedBy: 'E1',
    common: true,
    find: '    this.#send(to, progress);',
    replace: '    this.#continueTransfer(to, { ...progress, matchIndex: Infinity });',
  }),
  leaderMutant('handover-at-commit-index', {
    bug: 'A target that has all committed entries is told to campaign, although the log has more.',
    killedBy: 'E1',
    find: '    this.#send(to, progress);',
    replace: `    if (progress.matchIndex < this.#server.commitIndex()) this.#send(to, progress);
    else this.#continueTransfer(to, { ...progress, matchIndex: Infinity });`,
  }),
  raftMutant('commands-during-a-transfer', {
    bug: 'The leader takes commands during a transfer, so the target never catches up.',
    killedBy: 'E1',
    find: ' || this.#leader.isTransferring',
    replace: '',
  }),
  raftMutant('transfer-asks-for-pre-votes', {
    bug: 'The target begins with a pre-vote, which all refuse because they hear their leader.',
    killedBy: 'E1',
    common: true,
    find: 'this.#mayCampaign()) void this.#campaign();',
    replace: 'this.#mayCampaign()) void this.#onElectionTimeout();',
  }),
  leaderMutant('transfer-never-given-up', {
    bug: 'A transfer to a server that is down lasts for ever.',
    killedBy: 'E2',
    common: true,
    find: 'TRANSFER_MS = 600',
    replace: 'TRANSFER_MS = Infinity',
  }),
  leaderMutant('transfer-timeout-waits-for-catch-up', {
    bug: 'A transfer is given up only if its target has caught up.',
    killedBy: 'E2',
    find: 'nowMs > (this.#transfer?.untilMs ?? Infinity)',
    replace:
      'nowMs > this.#transfer?.untilMs && this.#followers.get(this.#transfer.to)?.matchIndex === this.#log.lastIndex',
  }),
  leaderMutant('transfer-given-up-only-in-propose', {
    bug: 'Only propose checks the deadline of a transfer, so changes are refused until a command comes.',
    killedBy: 'E2',
    edit: [
      { find: GIVE_UP_TRANSFER, replace: '' },
      {
        find: '  end(): void {',
        replace: `  expireTransfer(nowMs) { ${GIVE_UP_TRANSFER} }\n  end(): void {`,
      },
      {
        file: 'raft.ts',
        find: 'Proposal {',
        replace: 'Proposal {\n    this.#leader?.expireTransfer(performance.now());',
      },
    ],
  }),
  leaderMutant('second-transfer-never-given-up', {
    bug: 'The ticks of a transfer are not reset, so the second of a term never hits their limit.',
    killedBy: 'E2',
    find: GIVE_UP_TRANSFER,
    replace:
      'if (this.#transfer && (this.ticks = (this.ticks ?? 0) + 1) === 12) this.#transfer = undefined;',
  }),
  leaderMutant('second-transfer-given-up-at-once', {
    bug: 'The ticks of a transfer are not reset, so the second of a term ends with the next heartbeat.',
    killedBy: 'E2',
    find: GIVE_UP_TRANSFER,
    replace:
      'if (this.#transfer && (this.ticks = (this.ticks ?? 0) + 1) >= 12) this.#transfer = undefined;',
  }),
  leaderMutant('transfer-to-a-learner', {
    bug: 'Any member is accepted as the target of a transfer.',
    killedBy: 'E3',
    find: 'progress === undefined || !isVoter(this.#configuration, to)',
    replace: 'progress === undefined',
  }),
  raftMutant('old-timeout-now-obeyed', {
    bug: 'A timeoutNow of an earlier term begins an election.',
    killedBy: 'E3',
    find: 'if (term === this.#term && this.#mayCampaign())',
    replace: 'if (!this.#leader && this.#mayCampaign())',
  }),
  independentJournal('timeout-now-dropped-while-writing', {
    bug: 'A target ignores timeoutNow while it writes to its disk, and the leader sends it once.',
    killedBy: 'E1',
    edit: [
      USE_INDEPENDENT_SOLUTION,
      {
        find: '  record(change',
        replace: 'isWriting = () => this.#durableCount < this.#recordedCount;\nrecord(change',
      },
      {
        file: 'alternatives/independent/leader.ts',
        find: 'if (progress?.match !== this.#log.lastIndex) return;',
        replace:
          'if (progress?.match !== this.#log.lastIndex || this.#transfer.isSent) return;\nthis.#transfer.isSent = true;',
      },
      {
        file: 'alternatives/independent/raft.ts',
        find: 'term === this.#hardState.term && this.#mayCampaign()',
        replace:
          'term === this.#hardState.term && this.#mayCampaign() && !this.#journal.isWriting()',
      },
    ],
  }),
  leaderMutant('transfer-waits-for-backoff', {
    bug: 'The leader tries a silent follower only every 2 s, even when it is to hand over to that one.',
    killedBy: 'E1',
    edit: [
      {
        find: '  heardMs: number;',
        replace: `  heardMs: number;
  sentMs?: number;`,
      },
      {
        find: '    progress.hasRequestInFlight = true;',
        replace: `    const isSilent = performance.now() - progress.heardMs > RPC_OPTS.timeoutMs;
    if (isSilent && performance.now() - (progress.sentMs ?? -Infinity) < 2000) return;
    progress.sentMs = performance.now();
    progress.hasRequestInFlight = true;`,
      },
    ],
  }),
]);
