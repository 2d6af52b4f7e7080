/** Mutants: common Paxos bugs, planted in the reference solution. */
import { defineMutants, mutantsIn } from 'faultlab';

const acceptor = mutantsIn('acceptor.ts');
const attempt = mutantsIn('attempt.ts');
const proposer = mutantsIn('proposer.ts');
const replica = mutantsIn('replica.ts');

export default defineMutants([
  acceptor('rounds-only', {
    killedBy: 'A1',
    bug: 'Ballots are compared by their rounds alone.',
    common: true,
    find: 'isBelow(ballot, this.#promised)',
    replace: 'ballot.round < this.#promised.round',
  }),
  acceptor('equal-ballot-refused', {
    killedBy: 'A1',
    bug: 'An accept needs a ballot above the promise.',
    find: 'isBelow(proposal.ballot, this.#promised)',
    replace: '!isBelow(this.#promised, proposal.ballot)',
  }),
  acceptor('accepts-anything', {
    killedBy: 'A1',
    bug: 'An accept is not compared with the promise.',
    find: 'isBelow(proposal.ballot, this.#promised)',
    replace: 'false',
  }),
  acceptor('first-value-stays', {
    killedBy: 'A2',
    bug: 'A slot keeps the first proposal that was accepted for it.',
    common: true,
    find: 'this.#accepted = [...this.#accepted.filter(({ slot }) => slot !== proposal.slot), proposal];',
    replace:
      'if (!this.#accepted.some(({ slot }) => slot === proposal.slot)) this.#accepted = [...this.#accepted.filter(({ slot }) => slot !== proposal.slot), proposal];',
  }),
  acceptor('report-begins-late', {
    killedBy: 'A2',
    bug: 'The report leaves out the slot that it is to begin with.',
    find: 'slot >= from',
    replace: 'slot > from',
  }),
  acceptor('no-op-not-reported', {
    killedBy: 'A2',
    bug: 'A no-op is taken for an empty slot.',
    find: '({ slot }) => slot >= from',
    replace: '({ slot, value }) => value && slot >= from',
  }),
  acceptor('reported-with-the-promise', {
    killedBy: 'A2',
    bug: 'Accepted values are reported with the promised ballot, not with their own.',
    find: 'ok: true, accepted }',
    replace: 'ok: true, accepted: accepted.map((one) => ({ ...one, ballot })) }',
  }),
  acceptor('accept-promises-nothing', {
    killedBy: 'A3',
    bug: 'An accept with a higher ballot does not raise the promise.',
    common: true,
    find: 'this.#promised = proposal.ballot;',
    replace: '',
  }),
  acceptor('promise-not-saved', {
    killedBy: 'A4',
    bug: 'A promise is kept only in memory.',
    common: true,
    find: 'await (isNew ? this.#save() : this.#memory.synced());',
    replace: '',
  }),
  acceptor('ok-before-the-disk', {
    killedBy: 'A4',
    bug: 'An accept is answered while it is being written.',
    find: 'await this.#save();',
    replace: 'void this.#save();',
  }),
  acceptor('repetition-does-not-wait', {
    killedBy: 'A4',
    bug: 'A repeated prepare is answered while the first is being written.',
    find: 'await (isNew ? this.#save() : this.#memory.synced());',
    replace: 'if (isNew) await this.#save();',
  }),
  acceptor('changed-after-the-write', {
    killedBy: 'A5',
    bug: 'An accepted proposal is written first, and enters the state afterwards.',
    common: true,
    find: 'this.#accepted = [...this.#accepted.filter(({ slot }) => slot !== proposal.slot), proposal];',
    replace:
      'await this.#memory.save({ promised: this.#promised, accepted: [...this.#accepted, proposal] });\nthis.#accepted = [...this.#accepted.filter(({ slot }) => slot !== proposal.slot), proposal];',
  }),
  proposer('own-value-anyway', {
    killedBy: 'B1',
    bug: 'The proposer sends its own value, whatever the promises report.',
    common: true,
    find: 'reported?.get(0)?.value ?? own',
    replace: 'own',
  }),
  proposer('returns-its-own', {
    killedBy: 'B1',
    bug: 'The proposer completes the value of another, and returns its own.',
    find: 'return value;',
    replace: 'return own;',
  }),
  attempt('ballot-without-a-name', {
    killedBy: 'B1',
    bug: 'A ballot is only a round, so two proposers can have the same.',
    find: 'node: node.id',
    replace: "node: ''",
  }),
  attempt('half-is-enough', {
    killedBy: 'B2',
    bug: 'Half of the acceptors count as a majority.',
    find: 'oks.length > acceptors',
    replace: 'oks.length >= acceptors',
  }),
  attempt('waits-for-all', {
    killedBy: 'B2',
    bug: 'A phase waits for all acceptors.',
    common: true,
    find: '2 * oks.length > acceptors',
    replace: 'oks.length === acceptors',
  }),
  attempt('counted-twice', {
    killedBy: 'B2',
    bug: 'All acceptors are asked again, and each ok counts.',
    find: 'for (const acceptor of acceptors) void retry(acceptor);',
    replace: 'acceptors.forEach(retry);\nsetTimeout(() => acceptors.forEach(retry), 300);',
  }),
  attempt('first-report-wins', {
    killedBy: 'B3',
    bug: 'The proposer takes the first value that is reported.',
    shown: true,
    find: '!known || isBelow(known.ballot, proposal.ballot)',
    replace: '!known',
  }),
  attempt('last-report-wins', {
    killedBy: 'B3',
    bug: 'The proposer takes the last value that is reported.',
    find: '!known || isBelow(known.ballot, proposal.ballot)',
    replace: 'true',
  }),
  attempt('most-reports-win', {
    killedBy: 'B3',
    bug: 'The proposer takes the value that most promises report.',
    common: true,
    find: '!known || isBelow(known.ballot, proposal.ballot)',
    replace:
      '!known || promises.filter((one) => one.accepted[0]?.value === proposal.value).length > 1',
  }),
  attempt('reports-by-round', {
    killedBy: 'B3',
    bug: 'Reports are compared by their rounds alone.',
    find: 'isBelow(known.ballot, proposal.ballot)',
    replace: 'known.ballot.round < proposal.ballot.round',
  }),
  proposer('one-round-at-a-time', {
    killedBy: 'B4',
    bug: 'After a refusal the round grows by one.',
    common: true,
    find: 'round = promised.round;',
    replace: '',
  }),
  attempt('phase-two-cannot-fail', {
    killedBy: 'B4',
    bug: 'A value counts as chosen although its accept was refused.',
    find: 'return oks !== undefined;',
    replace: 'return true;',
  }),
  proposer('round-not-saved', {
    killedBy: 'B5',
    bug: 'A proposer begins with round 1 in each life.',
    common: true,
    find: 'this.#memory.found ?? 0',
    replace: '0',
  }),
  proposer('round-saved-too-late', {
    killedBy: 'B5',
    bug: 'A round is used while it is being written.',
    find: 'await this.#memory.save',
    replace: 'void this.#memory.save',
  }),
  proposer('tries-again-at-once', {
    killedBy: 'B6',
    bug: 'A refused proposer tries again at once.',
    common: true,
    find: 'await sleep(Math.random() * BACK_OFF_MS);',
    replace: '',
  }),
  acceptor('accepted-not-read', {
    killedBy: 'B7',
    bug: 'After a restart the acceptor reads its promise, but not its proposals.',
    find: 'memory.found?.accepted ?? []',
    replace: '[]',
  }),
  proposer('old-promises-count', {
    killedBy: 'B8',
    bug: 'The promises for one ballot are used for the next as well.',
    find: 'await attempt.prepare(0)',
    replace: '(this.reported ??= await attempt.prepare(0))',
  }),
  replica('followers-learn-nothing', {
    killedBy: 'C1',
    bug: 'Only the leader learns what is chosen.',
    find: 'this.#learn(from, values);',
    replace: '',
  }),
  replica('applied-when-proposed', {
    killedBy: 'C1',
    bug: 'The leader applies a command as it proposes it.',
    find: 'if (await this.#attempt?.accept',
    replace: 'if (this.#attempt?.accept',
  }),
  replica('both-phases-each-time', {
    killedBy: 'C2',
    bug: 'The leader runs phase 1 for every command.',
    common: true,
    find: 'if (await this.#attempt?.accept',
    replace: 'if ((await this.#attempt?.prepare(slot)) && await this.#attempt?.accept',
  }),
  replica('silent-when-idle', {
    killedBy: 'C2',
    bug: 'A leader without news sends no heartbeat.',
    find: 'const call = ',
    replace: 'if (values.length === 0) continue;\nconst call = ',
  }),
  replica('slot-after-slot', {
    killedBy: 'C2',
    bug: 'A slot is proposed only when the one before it is chosen.',
    find: 'if (await this.#attempt?.accept',
    replace:
      'while (this.#log.length < slot) await new Promise((go) => setTimeout(go, 5));\nif (await this.#attempt?.accept',
  }),
  replica('gaps-stay', {
    killedBy: 'C3',
    bug: 'A new leader completes the reported slots, and leaves the gaps.',
    common: true,
    find: 'void this.#choose(slot, reported.get(slot)?.value ?? null);',
    replace: 'if (reported.has(slot)) void this.#choose(slot, reported.get(slot)?.value ?? null);',
  }),
  replica('reported-is-chosen', {
    killedBy: 'C3',
    bug: 'A new leader takes reported values for chosen.',
    common: true,
    find: 'void this.#choose(slot, reported.get(slot)?.value ?? null);',
    replace:
      'if (reported.has(slot)) this.#learn(slot, [reported.get(slot).value]); else void this.#choose(slot, reported.get(slot)?.value ?? null);',
  }),
  replica('no-ops-everywhere', {
    killedBy: 'C3',
    bug: 'A new leader fills all open slots with no-ops.',
    find: 'reported.get(slot)?.value ?? null',
    replace: 'null',
  }),
  replica('no-ops-not-applied', {
    killedBy: 'C3',
    bug: 'No-ops are not applied.',
    find: 'this.#node.emit(',
    replace: 'if (value !== null) this.#node.emit(',
  }),
  replica('appended-as-chosen', {
    killedBy: 'C4',
    bug: 'Values enter the log in the order in which they are chosen.',
    common: true,
    find: 'this.#learn(slot, [value])',
    replace: 'this.#learn(this.#log.length, [value])',
  }),
  attempt('asked-only-once', {
    killedBy: 'C4',
    bug: 'A request that is lost is not sent again.',
    find: 'while (!reply &&',
    replace: 'if (!reply &&',
  }),
  replica('prepares-from-the-next', {
    killedBy: 'C5',
    bug: 'Phase 1 of a later leader begins one slot too late.',
    find: 'attempt.prepare(this.#log.length)',
    replace: 'attempt.prepare(this.#log.length && this.#log.length + 1)',
  }),
  replica('leader-ignores-refusals', {
    killedBy: 'C6',
    bug: 'A leader steps down only for a heartbeat of another.',
    common: true,
    find: '(promised) => this.#follow(promised)',
    replace: "(promised) => this.#role === 'leader' || this.#follow(promised)",
  }),
  replica('campaign-before-the-disk', {
    killedBy: 'C7',
    bug: 'A replica campaigns while its round is being written.',
    find: 'await this.#save();',
    replace: 'void this.#save();',
  }),
  replica('repeated-in-the-new-ballot', {
    killedBy: 'C8',
    bug: 'An unanswered accept is repeated with whatever ballot the replica has by then.',
    find: 'if (await this.#attempt?.accept(slot, value)) this',
    replace:
      'while (!(await this.#attempt.accept(slot, value))) await new Promise((go) => setTimeout(go, 200));\nthis',
  }),
  replica('next-slot-of-last-time', {
    killedBy: 'C9',
    bug: 'A replica that leads again goes on with the next slot of its last time.',
    find: 'this.#nextSlot = Math.max',
    replace: 'this.#nextSlot ||= Math.max',
  }),
  replica('heartbeat-appended', {
    killedBy: 'C9',
    bug: 'The values of a heartbeat are appended, wherever they begin.',
    find: 'this.#learn(from, values);',
    replace: 'this.#learn(this.#log.length, values);',
  }),
  acceptor('forgets-one-more', {
    killedBy: 'D1',
    bug: 'The acceptor also forgets the first slot that it is to keep.',
    find: 'slot >= below',
    replace: 'slot > below',
  }),
  acceptor('forgets-its-promise', {
    killedBy: 'D1',
    bug: 'The promise is forgotten with the slots.',
    find: 'this.#accepted = kept;',
    replace: 'this.#accepted = kept;\nthis.#promised = NO_BALLOT;',
  }),
  acceptor('forgets-in-memory-only', {
    killedBy: 'D1',
    bug: 'What is forgotten stays on the disk.',
    find: 'void this.#save();',
    replace: '',
  }),
  replica('forget-sent-once', {
    killedBy: 'D2',
    bug: 'A forget is sent only when its number has grown.',
    common: true,
    find: 'Math.min(this.#durable, ...this.#durableOf.values());',
    replace:
      'Math.min(this.#durable, ...this.#durableOf.values());\nif (this.told === below) return;\nthis.told = below;',
  }),
  replica('silent-replica-left-out', {
    killedBy: 'D3',
    bug: 'Replicas that have never answered do not hold forgetting back.',
    common: true,
    find: '...this.#durableOf.values()',
    replace: '...[...this.#durableOf.values()].filter((slots) => slots > 0)',
  }),
  replica('applied-is-durable', {
    killedBy: 'D4',
    bug: 'A replica reports what it has applied, not what is on its disk.',
    common: true,
    find: 'return this.#durable;',
    replace: 'return this.#log.length;',
  }),
  replica('own-disk-left-out', {
    killedBy: 'D4',
    bug: 'The leader waits for the disks of the others, but not for its own.',
    find: 'Math.min(this.#durable,',
    replace: 'Math.min(this.#log.length,',
  }),
  replica('log-not-read', {
    killedBy: 'D4',
    bug: 'A replica begins each life with an empty log.',
    find: 'memory.found?.log ?? []',
    replace: '[]',
  }),
  replica('log-as-before-phase-one', {
    killedBy: 'D5',
    bug: 'A new leader goes by the length that its log had before phase 1.',
    find: "const reported = await attempt.prepare(this.#log.length);\n    if (reported === undefined) return;\n    this.#role = 'leader';\n    this.#nextSlot = Math.max(this.#log.length - 1,",
    replace:
      "const from = this.#log.length;\nconst reported = await attempt.prepare(from);\nif (reported === undefined) return;\nthis.#role = 'leader';\nthis.#nextSlot = Math.max(from - 1,",
  }),
  replica('round-replaces-the-log', {
    killedBy: 'D6',
    bug: 'A campaign saves its round without the log.',
    find: 'await this.#save();',
    replace: 'await this.#memory.save({ round: this.#round, log: [] });',
  }),
  replica('read-is-a-no-op', {
    killedBy: 'E1',
    bug: 'Each read puts a no-op into the log.',
    find: 'if (!(await this.#attempt?.prepare(slots))) return null;',
    replace:
      'await this.#choose(this.#nextSlot++, null);\nif (!(await this.#attempt?.prepare(slots))) return null;',
  }),
  acceptor('saves-each-prepare', {
    killedBy: 'E1',
    bug: 'An acceptor writes for a prepare that changes nothing.',
    find: 'await (isNew ? this.#save() : this.#memory.synced());',
    replace: 'await this.#save();',
  }),
  replica('read-unconfirmed', {
    killedBy: 'E2',
    bug: 'A replica that believes that it leads answers at once.',
    common: true,
    find: 'if (!(await this.#attempt?.prepare(slots))) return null;',
    replace: '',
  }),
  replica('read-by-lease', {
    killedBy: 'E2',
    bug: 'A confirmation is trusted for 100 ms.',
    find: 'if (!(await this.#attempt?.prepare(slots))) return null;',
    replace:
      'if (!(performance.now() < this.untilMs)) {\nif (!(await this.#attempt?.prepare(slots))) return null;\nthis.untilMs = performance.now() + 100;\n}',
  }),
  replica('read-of-what-is-applied', {
    killedBy: 'E3',
    bug: 'A new leader answers with what it has applied so far.',
    common: true,
    find: 'const slots = this.#nextSlot;',
    replace: 'const slots = this.#log.length;',
  }),
  replica('read-does-not-wait', {
    killedBy: 'E3',
    bug: 'A read counts slots that are still open.',
    find: 'if (slots <= this.#log.length) return slots;',
    replace: 'return slots;',
  }),
  replica('silence-confirms', {
    killedBy: 'E2',
    bug: 'A read that nobody refuses within 150 ms counts as confirmed.',
    find: 'await this.#attempt?.prepare(slots)',
    replace:
      'await Promise.race([this.#attempt?.prepare(slots), new Promise((go) => setTimeout(go, 150, true))])',
  }),
  replica('one-ok-confirms', {
    killedBy: 'E2',
    bug: 'The first ok of any acceptor confirms a read.',
    find: 'await this.#attempt?.prepare(slots)',
    replace:
      "await Promise.any(acceptorsIn(this.#node.peers).map((to) => this.#node.call(to, 'prepare', { ballot: this.#attempt.ballot, from: slots }))).then(({ ok }) => ok, () => false)",
  }),
  replica('read-joins-a-confirmation', {
    killedBy: 'E4',
    bug: 'A read shares a confirmation that began before it.',
    find: 'await this.#attempt?.prepare(slots)',
    replace:
      'await (this.shared ??= this.#attempt.prepare(slots).finally(() => { this.shared = undefined; }))',
  }),
  replica('reads-left-waiting', {
    killedBy: 'E5',
    bug: 'A leader that steps down leaves its reads waiting.',
    find: 'for (const { answer } of this.#reads.splice(0)) answer(null);',
    replace: '',
  }),
  replica('followers-answer', {
    killedBy: 'E6',
    bug: 'A replica that does not lead answers with what it has applied.',
    find: "'leader') return null;",
    replace: "'leader') return this.#log.length;",
  }),
]);
