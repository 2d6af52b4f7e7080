/**
 * Mutants: bugs in failure detectors and membership protocols. Some were found in real systems, and
 * `bug` names the issue. Each must be killed by the scenario that it names.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const SELECT_TABLE_EXCHANGE = variants.find(({ name }) => name === 'table-exchange')?.edit ?? [];
const SELECT_HEARTBEAT_COUNTERS =
  variants.find(({ name }) => name === 'heartbeat-counters')?.edit ?? [];
/** Suspicions are piggybacked as often as other updates, as in the paper. */
export const LIMIT_SUSPICION_GOSSIP = {
  file: 'member-list.ts',
  find: "if (update.state === 'suspect') continue;",
  replace: '',
};
/** There is no ring, and a period in which dead members are pinged has no probe. */
export const OMIT_SUCCESSOR_PROBES = {
  file: 'member.ts',
  find: 'period % PROBE_SUCCESSOR_EVERY === 0 ? this.#successor()',
  replace: 'period % PING_DEAD_EVERY === 0 && dead.length > 0 ? undefined',
};

const mutateDetector = mutantsIn('detector.ts');
const mutateMember = mutantsIn('member.ts');
const mutateMemberList = mutantsIn('member-list.ts');
const heartbeatCounters = mutantsIn('alternatives/heartbeat-counters/solution.ts');
const tableExchange = mutantsIn('alternatives/table-exchange/solution.ts');

export default defineMutants([
  // ── The detector ────────────────────────────────────────────────────────────────────────────
  mutateDetector('fixed-timeout', {
    bug: 'Silences are measured in seconds, not in usual intervals.',
    killedBy: 'A2',
    common: true,
    find: '/ meanMs(arrivals)) * Math.LOG10E',
    replace: '/ 1000) * Math.LOG10E + 0 * meanMs(arrivals)',
  }),
  mutateDetector('yes-or-no', {
    bug: 'The suspicion is 0 or 9: the detector decides, instead of its users.',
    killedBy: 'A1',
    find: 'return ((performance.now() - arrivals.heardMs) / meanMs(arrivals)) * Math.LOG10E;',
    replace: 'return performance.now() - arrivals.heardMs > 10 * meanMs(arrivals) ? 9 : 0;',
  }),
  mutateDetector('waits-for-two-heartbeats', {
    bug: 'Without a first interval there is no suspicion, so a node that dies early is never found out (akka#526).',
    killedBy: 'A4',
    common: true,
    find: 'if (arrivals === undefined) return 0;',
    replace: 'if (arrivals === undefined || arrivals.intervalsMs.length < 2) return 0;',
  }),
  mutateDetector('pause-becomes-usual', {
    bug: 'A long pause enters the history at its full length, so the next one has to be even longer.',
    killedBy: 'A5',
    common: true,
    find: 'Math.min(silentMs, CAP_FACTOR * meanMs(arrivals))',
    replace: 'silentMs',
  }),
  mutateDetector('long-intervals-are-dropped', {
    bug: 'Intervals that are much longer than usual are not recorded, even when all of them are.',
    killedBy: 'A6',
    find: 'else arrivals.intervalsMs.push(Math.min(silentMs, CAP_FACTOR * meanMs(arrivals)));',
    replace:
      'else if (silentMs < CAP_FACTOR * meanMs(arrivals)) arrivals.intervalsMs.push(silentMs);',
  }),
  mutateDetector('remembers-for-ever', {
    bug: 'The usual interval is the mean of all intervals since the start.',
    killedBy: 'A6',
    common: true,
    find: 'const WINDOW = 50;',
    replace: 'const WINDOW = 1_000_000;',
  }),
  mutateDetector('no-deviation', {
    bug: 'The formula divides by the standard deviation, which is 0 for a regular sender.',
    killedBy: 'A3',
    common: true,
    find: 'return ((performance.now() - arrivals.heardMs) / meanMs(arrivals)) * Math.LOG10E;',
    replace: `const mean = meanMs(arrivals);
    const squares = arrivals.intervalsMs.map((ms) => (ms - mean) ** 2);
    const deviation = Math.sqrt(squares.reduce((a, b) => a + b, 0) / squares.length);
    const y = (performance.now() - arrivals.heardMs - mean) / deviation;
    return Math.max(0, 5.6 + y) ** 2 / 16;`,
  }),
  mutateDetector('no-pause-allowed', {
    bug: 'The formula allows for no pause, so two lost heartbeats count as a death (actor-ts#1452).',
    killedBy: 'A3',
    find: '* Math.LOG10E;\n  }',
    replace: '* 4;\n  }',
  }),
  mutateDetector('silence-becomes-usual', {
    bug: 'The current silence is included in the mean that it is compared with.',
    killedBy: 'A4',
    find: 'return ((performance.now() - arrivals.heardMs) / meanMs(arrivals)) * Math.LOG10E;',
    replace: `const silentMs = performance.now() - arrivals.heardMs;
    const all = { ...arrivals, intervalsMs: [...arrivals.intervalsMs, silentMs] };
    return (silentMs / meanMs(all)) * Math.LOG10E;`,
  }),
  mutateDetector('by-the-wall-clock', {
    bug: 'Silences are measured with Date.now(), which can be set.',
    killedBy: 'A7',
    common: true,
    edit: [
      { find: 'const now = performance.now();', replace: 'const now = Date.now();' },
      { find: '{ heardMs: performance.now(), isNew', replace: '{ heardMs: Date.now(), isNew' },
      {
        find: '((performance.now() - arrivals.heardMs)',
        replace: '((Date.now() - arrivals.heardMs)',
      },
    ],
  }),
  mutateDetector('mean-of-nothing', {
    bug: 'The mean of an empty history is 0 divided by 0.',
    killedBy: 'A1',
    find: 'intervalsMs: [PRIOR_MS]',
    replace: 'intervalsMs: []',
  }),
  mutateDetector('certainty-is-zero', {
    bug: 'The chance of so late a heartbeat is rounded to 0, and the guard against its logarithm returns 0.',
    killedBy: 'A1',
    find: 'return ((performance.now() - arrivals.heardMs) / meanMs(arrivals)) * Math.LOG10E;',
    replace: `const arrived = 1 - Math.exp((arrivals.heardMs - performance.now()) / meanMs(arrivals));
    return arrived < 1 ? -Math.log10(1 - arrived) : 0;`,
  }),
  mutateDetector('asking-smooths', {
    bug: 'The suspicion is smoothed over the calls that ask for it, so it depends on their number.',
    killedBy: 'A1',
    find: 'return ((performance.now() - arrivals.heardMs) / meanMs(arrivals)) * Math.LOG10E;',
    replace: `const phi = ((performance.now() - arrivals.heardMs) / meanMs(arrivals)) * Math.LOG10E;
    const before = Math.min(phi, Reflect.get(arrivals, 'phi') ?? 0);
    Reflect.set(arrivals, 'phi', (before + phi) / 2);
    return (before + phi) / 2;`,
  }),
  mutateDetector('first-interval-is-trusted', {
    bug: 'The first measured interval replaces the assumed one, even if it is that to a duplicate.',
    killedBy: 'A9',
    find: 'if (arrivals.intervalsMs.length > WINDOW)',
    replace:
      'if (arrivals.intervalsMs.length > (arrivals.intervalsMs[0] === PRIOR_MS ? 1 : WINDOW))',
  }),
  // ── Who is there ────────────────────────────────────────────────────────────────────────────
  mutateMember('no-probes-through-others', {
    bug: 'A member that does not answer a ping is suspected at once (daos#10435).',
    killedBy: 'B2',
    common: true,
    find: 'if (answers.includes(true)) return;',
    replace: 'void answers;',
  }),
  mutateMember('one-no-is-enough', {
    bug: 'If one of the helpers gets no answer, the answers that others got are ignored.',
    killedBy: 'B2',
    find: 'if (answers.includes(true)) return;',
    replace: 'if (!answers.includes(false)) return;',
  }),
  mutateMember('one-helper', {
    bug: 'Only one other member is asked to ping, and its link may be cut, too.',
    killedBy: 'B2',
    find: 'const INDIRECT_PROBES = 3;',
    replace: 'const INDIRECT_PROBES = 1;',
  }),
  mutateMember('helper-suspects', {
    bug: 'A helper that gets no answer suspects the target itself, whatever the other helpers find (ringpop-common#32).',
    killedBy: 'B2',
    find: "node.serve('probe', ({ target }) => this.#ping(target));",
    replace: `node.serve('probe', async ({ target }) => {
      const isThere = await this.#ping(target);
      const known = this.#members.get(target);
      if (!isThere && known?.state === 'alive') this.#members.apply([{ ...known, state: 'suspect' }]);
      return isThere;
    });`,
  }),
  mutateMember('helper-always-says-yes', {
    bug: 'A helper says that the target answers without waiting for its answer.',
    killedBy: 'B1',
    find: "node.serve('probe', ({ target }) => this.#ping(target));",
    replace:
      "node.serve('probe', async ({ target }) => {\n      void this.#ping(target);\n      return true;\n    });",
  }),
  mutateMember('no-suspicion', {
    bug: 'A member that does not answer is declared dead at once, and cannot refute that.',
    killedBy: 'B3',
    common: true,
    isExample: true,
    find: "this.#members.apply([{ ...known, state: 'suspect' }]);",
    replace: "this.#members.apply([{ ...known, state: 'dead' }]);",
  }),
  mutateMemberList('no-refutation', {
    bug: 'A member that learns that it is suspected does not refute it.',
    killedBy: 'B3',
    common: true,
    find: 'const minimum =',
    replace: 'if (state) return;\n    const minimum =',
  }),
  mutateMemberList('refutes-with-the-same-incarnation', {
    bug: 'A refutation has the same incarnation as the suspicion, and loses against it.',
    killedBy: 'B3',
    common: true,
    find: "const minimum = state === 'alive' || this.hasLeft ? incarnation : incarnation + 1;",
    replace: 'const minimum = incarnation;\n    void state;',
  }),
  mutateMemberList('refutation-runs-out', {
    bug: 'A member sends its refutation eight times, and these messages can be lost or come too late.',
    killedBy: 'B7',
    edit: [
      {
        find: '    const updates = [this.#own];\n',
        replace: '    const updates = this.#denials-- > 0 ? [this.#own] : [];\n',
      },
      { find: '  #own: Update;\n', replace: '  #own: Update;\n  #denials = 8;\n' },
      {
        find: 'if (minimum > this.#own.incarnation) this',
        replace:
          'if (minimum > this.#own.incarnation) this.#denials = 8;\n    if (minimum > this.#own.incarnation) this',
      },
    ],
  }),
  mutateMember('suspicion-outlives-refutation', {
    bug: 'A suspicion times out although it was refuted.',
    killedBy: 'B3',
    find: "if (this.#members.get(suspicion.of) === suspicion)\n      this.#members.apply([{ ...suspicion, state: 'dead' }]);",
    replace:
      "const now = this.#members.get(suspicion.of) as Update;\n    this.#members.apply([{ ...now, state: 'dead' }]);",
  }),
  mutateMember('old-timer-ends-new-suspicion', {
    bug: 'The timer of a refuted suspicion ends the next suspicion early.',
    killedBy: 'B9',
    common: true,
    find: "if (this.#members.get(suspicion.of) === suspicion)\n      this.#members.apply([{ ...suspicion, state: 'dead' }]);",
    replace:
      "const now = this.#members.get(suspicion.of) as Update;\n    if (now.state === 'suspect') this.#members.apply([{ ...now, state: 'dead' }]);",
  }),
  mutateMemberList('death-does-not-beat-suspicion', {
    bug: 'Of two pieces of news with one incarnation the first one stays, so a suspect is never declared dead.',
    killedBy: 'B1',
    find: 'return PRECEDENCE[update.state] > PRECEDENCE[known.state];',
    replace:
      "return PRECEDENCE[update.state] > PRECEDENCE[known.state] && known.state !== 'suspect';",
  }),
  mutateMemberList('last-rumour-wins', {
    bug: 'The last news about a member wins, whatever its incarnation.',
    killedBy: 'C4',
    common: true,
    edit: [
      {
        find: 'if (known !== undefined && !isNewer(update, known))\n',
        replace:
          'if (known !== undefined && !isNewer(update, known) && update.state === known.state)\n',
      },
      LIMIT_SUSPICION_GOSSIP,
    ],
  }),
  mutateMemberList('told-once', {
    bug: 'Each member passes on each piece of news once.',
    killedBy: 'B8',
    edit: [
      { find: '3 * Math.ceil(Math.log2(this.#others.size + 2))', replace: '1' },
      LIMIT_SUSPICION_GOSSIP,
    ],
  }),
  mutateMemberList('incarnation-by-the-wall-clock', {
    bug: 'The incarnation is the time of day, so nobody believes a member whose clock was set back.',
    killedBy: 'B5',
    find: "const minimum = state === 'alive' || this.hasLeft ? incarnation : incarnation + 1;",
    replace:
      "const minimum = state === 'alive' || this.hasLeft ? 0 : Date.now();\n    void incarnation;",
  }),
  mutateMember('nobody-calls-the-dead', {
    bug: 'Dead members are never pinged, so the halves of a cut network stay apart (metallb#589).',
    killedBy: 'B6',
    common: true,
    find: 'if (period % PING_DEAD_EVERY === 0 && dead.length > 0)',
    replace: 'if (period % PING_DEAD_EVERY === 0 && dead.length > 1000)',
  }),
  mutateMember('the-dead-are-not-told', {
    bug: 'A member that is back is not told that it was declared dead, so it does not refute that (memberlist#311).',
    killedBy: 'B6',
    common: true,
    find: '[...corrections, ...this.#members.piggyback()]',
    replace: '[...corrections, ...this.#members.piggyback()].filter(({ of }) => of !== from)',
  }),
  mutateMember('suspicions-time-out-in-a-pause', {
    bug: 'After a long pause all suspicions time out, though no refutation could be received in it.',
    killedBy: 'B7',
    common: true,
    find: 'passedMs > 2 * PERIOD_MS ? 0 : waitedMs + passedMs',
    replace: 'waitedMs + passedMs',
  }),
  mutateMember('pings-everybody', {
    bug: 'Each member pings all others in each period.',
    killedBy: 'B8',
    common: true,
    find: 'void this.#probe(target);',
    replace:
      "for (const each of this.#members.inState('alive', 'suspect')) void this.#probe(each);",
  }),
  mutateMember('view-without-a-name', {
    bug: 'A report calls its subject `member`, and not `of`.',
    killedBy: 'B1',
    find: "node.emit('view', { of, state });",
    replace: "node.emit('view', { member: of, state });",
  }),
  mutateMember('the-dead-have-left', {
    bug: 'A death is reported as `left`, as the member is gone either way.',
    killedBy: 'B1',
    find: "node.emit('view', { of, state });",
    replace: "node.emit('view', { of, state: state === 'dead' ? 'left' : state });",
  }),
  mutateMember('deaths-need-a-majority', {
    bug: 'A member that reaches only a minority declares nobody dead.',
    killedBy: 'B6',
    find: 'if (this.#members.hasLeft) return;',
    replace: "if (2 * this.#members.inState('alive').length < this.#node.peers.length) return;",
  }),
  mutateMember('pings-all-the-dead', {
    bug: 'All dead members are pinged in each period.',
    killedBy: 'B8',
    find: 'if (suspects.length > 0)',
    replace: 'for (const each of dead) void this.#ping(each);\n      if (suspects.length > 0)',
  }),
  mutateMember('no-helper-no-suspicion', {
    bug: 'A member is suspected when a helper says that it is silent, so never in a group of two.',
    killedBy: 'B11',
    find: 'if (answers.includes(true)) return;',
    replace: 'if (answers.includes(true) || answers.length === 0) return;',
  }),
  mutateMemberList('incarnations-as-text', {
    bug: 'Incarnations are compared as strings, so 10 is older than 9.',
    killedBy: 'B11',
    find: 'return update.incarnation > known.incarnation;',
    replace: 'return String(update.incarnation) > String(known.incarnation);',
  }),
  mutateMember('helpers-drawn-twice', {
    bug: 'Each helper is drawn on its own, so the same member may be asked two or three times.',
    killedBy: 'B12',
    find: 'shuffled(others).slice(0, INDIRECT_PROBES);',
    replace: 'others.slice(0, INDIRECT_PROBES).map(() => pickOne(others));',
  }),
  mutateMember('dead-helpers', {
    bug: 'Members that are known to be dead are asked to help, too.',
    killedBy: 'B12',
    find: "this.#members.inState('alive').filter(",
    replace: "this.#members.inState('alive', 'dead').filter(",
  }),
  mutateMember('the-dead-are-given-up', {
    bug: 'Dead members are pinged for two minutes only, so a longer cut never heals.',
    killedBy: 'B13',
    find: 'period % PING_DEAD_EVERY === 0 && dead.length > 0',
    replace: 'period % PING_DEAD_EVERY === 0 && dead.length > 0 && period < 300',
  }),
  mutateMember('stops-when-alone', {
    bug: 'The protocol ends when a member has nobody left to probe.',
    killedBy: 'B14',
    find: "const suspects = this.#members.inState('suspect');",
    replace:
      "const suspects = this.#members.inState('suspect');\n      if (this.#members.inState('alive', 'suspect').length === 0) return;",
  }),
  // ── Coming and going ────────────────────────────────────────────────────────────────────────
  mutateMember('newcomers-are-not-watched', {
    bug: 'Only the members of `peers` are pinged, so nobody pings newcomers.',
    killedBy: 'C1',
    common: true,
    find: 'void this.#probe(target);',
    replace: 'if (this.#node.peers.some((peer) => peer === target)) void this.#probe(target);',
  }),
  mutateMember('leaves-before-others-know', {
    bug: 'The next ping would say that the member leaves, but the program is switched off before it.',
    killedBy: 'C2',
    common: true,
    find: 'this.#members.leave();',
    replace: 'this.#members.leave();\n    if (this.#members.hasLeft) return;',
  }),
  mutateMember('leaves-when-all-know', {
    bug: 'leave waits for an answer of every member, even of one that has crashed.',
    killedBy: 'C2',
    find: 'round < LEAVE_ROUNDS && unacked.size > unackedMax',
    replace: 'unacked.size > 0',
  }),
  mutateMemberList('suspicion-beats-leaving', {
    bug: 'A member that has left does not answer, and that suspicion wins against the news that it left.',
    killedBy: 'C2',
    find: 'left: 3,',
    replace: 'left: 0.5,',
  }),
  mutateMemberList('refutes-its-own-leaving', {
    bug: 'A member that has left still runs, is told that it has left, and refutes it.',
    killedBy: 'C2',
    common: true,
    find: 'const minimum =',
    replace:
      "if (this.hasLeft && state === 'alive') return;\n    if (this.hasLeft) this.#own = { ...this.#own, state: 'alive' };\n    const minimum =",
  }),
  mutateMemberList('does-not-refute-that-it-left', {
    bug: 'A member that joins again does not refute that it left in its earlier life.',
    killedBy: 'C3',
    find: 'const minimum =',
    replace: "if (state === 'left') return;\n    const minimum =",
  }),
  mutateMemberList('incarnations-begin-again', {
    bug: 'After a restart incarnations begin at 0, and others ignore what the member says of itself (swim-js#10).',
    killedBy: 'C3',
    find: "const minimum = state === 'alive' || this.hasLeft ? incarnation : incarnation + 1;",
    replace: "const minimum = state === 'alive' || this.hasLeft ? 0 : incarnation + 1;",
  }),
  mutateMemberList('the-gone-are-forgotten', {
    bug: 'A member that has left is deleted, and old news brings it back as a newcomer (swift-distributed-actors#866).',
    killedBy: 'C10',
    common: true,
    find: 'this.#onUpdate(update, known?.state);',
    replace:
      "this.#onUpdate(update, known?.state);\n    if (update.state === 'left') {\n      setTimeout(() => {\n        if (this.#others.get(update.of) !== update) return;\n        this.#others.delete(update.of);\n        this.#sendsLeft.delete(update.of);\n      }, 8000);\n    }",
  }),
  mutateMember('asks-once', {
    bug: 'A newcomer waits for an answer of one of its peers, and asks them only once.',
    killedBy: 'C5',
    find: 'await sleep(PERIOD_MS);\n    }\n  }\n\n  async #runPeriods',
    replace: 'await new Promise(() => {});\n    }\n  }\n\n  async #runPeriods',
  }),
  mutateMember('patience-is-fixed', {
    bug: 'Each answer must arrive within 80 ms, even when all answers have been slow lately.',
    killedBy: 'C6',
    common: true,
    find: 'Math.max(ACK_MS, 1.5 * this.#peakRttMs)',
    replace: 'ACK_MS',
  }),
  mutateMember('newcomer-dead-first', {
    bug: 'A member that is not yet known is entered as dead, and then revived.',
    killedBy: 'C1',
    find: 'const { of, state } = update;',
    replace:
      "const { of, state } = update;\n      if (before === undefined) node.emit('view', { of, state: 'dead' });",
  }),
  mutateMember('join-backoff-has-no-limit', {
    bug: 'A newcomer doubles its wait after each attempt to join, without a limit.',
    killedBy: 'C5',
    find: 'while (true) {',
    replace: 'for (let waitMs = 100; ; await sleep((waitMs *= 2))) {',
  }),
  mutateMember('leave-unconfirmed', {
    bug: 'A member that leaves pings three others, and does not care whether any of them answers.',
    killedBy: 'C9',
    common: true,
    find: 'const LEAVE_ROUNDS = 30;',
    replace: 'const LEAVE_ROUNDS = 1;',
  }),
  mutateMember('leave-tells-one', {
    bug: 'A member that leaves tells one other, which may crash before it has passed that on.',
    killedBy: 'C9',
    edit: [
      { find: 'unacked.size - INDIRECT_PROBES', replace: 'unacked.size - 1' },
      {
        find: 'shuffled([...unacked]).slice(0, INDIRECT_PROBES)',
        replace: 'shuffled([...unacked]).slice(0, 1)',
      },
    ],
  }),
  mutateMember('leave-has-no-deadline', {
    bug: 'leave makes five rounds for each member, which takes too long when many have crashed.',
    killedBy: 'C9',
    find: 'round < LEAVE_ROUNDS',
    replace: 'round < 5 * this.#members.size',
  }),
  mutateMember('leave-rejects', {
    bug: 'leave throws if too few members have answered.',
    killedBy: 'C9',
    find: '      await sleep(ACK_MS);\n    }\n',
    replace:
      "      await sleep(ACK_MS);\n    }\n    if (unacked.size > unackedMax) throw new Error('too few acks');\n",
  }),
  mutateMemberList('unknown-dead-dropped', {
    bug: 'The death of a member that is not known is ignored, so old news about it is believed later (memberlist#345).',
    killedBy: 'C10',
    find: 'this.#others.set(update.of, update);',
    replace:
      "if (known === undefined && update.state === 'dead') return undefined;\n    this.#others.set(update.of, update);",
  }),
  mutateMember('tombstones-not-fetched', {
    bug: 'After a partition, a member does not learn of incarnations that came and went on the other side.',
    killedBy: 'C10',
    find: "if (before === 'dead' && state === 'alive') void this.#refreshTombstones(of);",
    replace: '',
  }),
  mutateMemberList('own-incarnation-falls', {
    bug: 'Old news about a member lowers its own incarnation, so the news that it leaves is ignored.',
    killedBy: 'C3',
    find: 'if (minimum > this.#own.incarnation) ',
    replace: 'if (!this.hasLeft) ',
  }),
  mutateMember('asks-three-peers', {
    bug: 'A newcomer asks only the first three of its peers.',
    killedBy: 'C11',
    find: 'shuffled(this.#node.peers)',
    replace: 'shuffled(this.#node.peers.slice(0, 3))',
  }),
  mutateMember('first-list-is-trusted', {
    bug: 'A newcomer fetches the list once, perhaps from a peer that has just restarted and knows few members.',
    killedBy: 'C11',
    find: 'if (listSize > this.#members.size) void this.#fetchUnknownMembers(from);',
    replace: '',
  }),
  mutateMember('leave-joins-first', {
    bug: 'leave first fetches the list of members from a peer, which may take any time.',
    killedBy: 'C12',
    find: 'this.#members.leave();',
    replace: 'await this.#join();\n    this.#members.leave();',
  }),
  mutateMemberList('goodbye-of-old-incarnation', {
    bug: 'A leaver ignores news about itself and takes any reply for a confirmation, so its goodbye loses against an incarnation from before its restart.',
    killedBy: 'C12',
    find: 'const minimum =',
    replace: 'if (this.hasLeft) return;\n    const minimum =',
  }),
  heartbeatCounters('any-reply-confirms-goodbye', {
    bug: 'A leaver takes any reply for a confirmation, even one that tells of a higher count from before its restart.',
    killedBy: 'C12',
    edit: [
      ...SELECT_HEARTBEAT_COUNTERS,
      { find: 'return knownBeats < beats;', replace: 'return true;' },
      {
        find: 'if (knownBeats >= this.#own.beats)',
        replace: 'if (!this.#own.hasLeft && knownBeats >= this.#own.beats)',
      },
    ],
  }),
  mutateMember('random-targets', {
    bug: 'Whom to ping is drawn anew in each period, so a member is sometimes not pinged before a deadline.',
    killedBy: 'C9',
    find: 'void this.#probe(target);',
    replace: "void this.#probe(shuffled(this.#members.inState('alive', 'suspect'))[0]);",
  }),
  mutateMember('pings-a-share', {
    bug: 'Each member pings a fifth of the others in each period, which is too many in a large group.',
    killedBy: 'C7',
    find: 'void this.#probe(target);',
    replace:
      "for (let i = this.#members.inState('alive').length; i > 0; i -= 5) void this.#probe(this.#nextTarget());",
  }),
  mutateMember('pings-only-dead-peers', {
    bug: 'Of the dead members, only the configured peers are pinged, so newcomers never meet again.',
    killedBy: 'C11',
    find: "const dead = this.#members.inState('dead');",
    replace:
      "const dead = this.#members.inState('dead').filter((of) => this.#node.peers.includes(of));",
  }),
  mutateMember('helpers-that-left', {
    bug: 'Members that have left are still asked to ping indirectly.',
    killedBy: 'C11',
    find: "this.#members.inState('alive').filter(",
    replace: "this.#members.inState('alive', 'left').filter(",
  }),
  mutateMember('helpers-only-among-peers', {
    bug: 'Only the configured peers are asked to ping indirectly, and never a newcomer.',
    killedBy: 'C11',
    find: '(other) => other !== member',
    replace: '(other) => other !== member && this.#node.peers.includes(other)',
  }),
  mutateMember('suspicion-outlives-the-leave', {
    bug: 'A member that has left still lets its suspicions expire, though no refutation reaches it. Its acks spread the false death.',
    killedBy: 'C3',
    find: 'if (this.#members.hasLeft) return;',
    replace: '',
  }),
  mutateMember('ack-timeout-always-longest', {
    bug: 'Members are only probed in turn, with an ack timeout of 1.5 s, so some deaths are found too late.',
    killedBy: 'B5',
    edit: [
      OMIT_SUCCESSOR_PROBES,
      { find: 'Math.min(ACK_MS_MAX,', replace: 'Math.max(ACK_MS_MAX,' },
    ],
  }),
  heartbeatCounters('rejoin-keeps-old-deadline', {
    bug: 'A member that rejoins after leaving keeps the timeout of its previous incarnation.',
    killedBy: 'C3',
    edit: [
      ...SELECT_HEARTBEAT_COUNTERS,
      {
        find: 'state, updatedMs: performance.now() });',
        replace:
          "state, updatedMs: known?.state === 'left' ? known.updatedMs : performance.now() });",
      },
    ],
  }),
  tableExchange('dead-does-not-override-alive', {
    bug: 'News of a death overrides suspect but not alive of the same version.',
    killedBy: 'B8',
    edit: [
      ...SELECT_TABLE_EXCHANGE,
      {
        find: '      // An entry about this member itself',
        replace: `      if (member !== this.#node.id && entry[1] === DEAD && known?.[1] === ALIVE && entry[0] === known[0])
        continue;
      // An entry about this member itself`,
      },
    ],
  }),
  mutateMember('revived-only-first-hand', {
    bug: 'A member believes that a dead one is back only when it hears so from that member, so never across a cut link.',
    killedBy: 'B5',
    edit: [
      {
        find: 'this.#members.apply(updates);',
        replace: 'this.#members.apply(this.#credible(updates, from));',
      },
      {
        find: 'this.#members.apply(reply);',
        replace: 'this.#members.apply(this.#credible(reply, member));',
      },
      {
        find: '  inspect() {',
        replace: `  #credible(updates: readonly Update[], from: NodeId): Update[] {
    return updates.filter(({ of, state, incarnation }) => {
      const known = this.#members.get(of);
      if (of === from || known?.state !== 'dead' || GONE.includes(state)) return true;
      if (incarnation <= known.incarnation) return true;
      void this.#ping(of);
      return false;
    });
  }

  inspect() {`,
      },
    ],
  }),
  mutateMember('join-timeout-too-short', {
    bug: 'Pings adapt to slow answers, but a join waits only half a second, so a slow newcomer never joins.',
    killedBy: 'C6',
    find: 'const JOIN_MS = 1000;',
    replace: 'const JOIN_MS = 500;',
  }),
  mutateMember('lone-member-pings-all', {
    bug: 'A member with nobody left alive pings all dead members in each period.',
    killedBy: 'B8',
    find: 'if (period % PING_DEAD_EVERY === 0 && dead.length > 0)',
    replace: `if (this.#members.inState('alive', 'suspect').length === 0)
for (const member of dead) void this.#ping(member);
else if (period % PING_DEAD_EVERY === 0 && dead.length > 0)`,
  }),
  tableExchange('skips-peers-said-to-have-left', {
    bug: 'A member that boots stops trying its peers once it hears from somebody else that they have left.',
    killedBy: 'C11',
    edit: [
      ...SELECT_TABLE_EXCHANGE,
      { find: 'rank !== LEFT || this.#node.peers.includes(other)', replace: 'rank !== LEFT' },
    ],
  }),
  tableExchange('leave-announced-once', {
    bug: 'A member that leaves tells six others once, so it is declared dead if only one of them runs and that message is lost.',
    killedBy: 'C9',
    edit: [
      ...SELECT_TABLE_EXCHANGE,
      { find: 'const LEAVE_ATTEMPTS = 6;', replace: 'const LEAVE_ATTEMPTS = 1;' },
    ],
  }),
  tableExchange('refutes-one-step-at-a-time', {
    bug: 'A refutation increments the member’s own version instead of passing the one that it refutes, so a restarted member counts up from 0.',
    killedBy: 'B11',
    edit: [
      ...SELECT_TABLE_EXCHANGE,
      { find: '[entry[0] + 1,', replace: '[(known?.[0] ?? 0) + 1,' },
    ],
  }),
  tableExchange('own-pause-counts', {
    bug: 'A member with long timeouts times a suspicion by the clock, which runs on while the member is paused.',
    killedBy: 'B7',
    edit: [
      ...SELECT_TABLE_EXCHANGE,
      {
        find: 'this.#ticks.delete(member);',
        replace: 'this.#ticks.set(member, performance.now() / TICK_MS);',
      },
      {
        find: '(this.#ticks.get(member) ?? 0) + 1 : 0;\n      this.#ticks.set(member, ticks);',
        replace: 'performance.now() / TICK_MS - (this.#ticks.get(member) ?? 0) : 0;',
      },
    ],
  }),
]);
