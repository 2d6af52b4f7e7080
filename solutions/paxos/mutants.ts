/** Mutants: common Paxos bugs, planted in the reference solution. */
import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const SELECT_PUSH_LEADER = variants.find(({ name }) => name === 'push-leader')?.edit ?? [];

const acceptor = mutantsIn('acceptor.ts');
const attempt = mutantsIn('attempt.ts');
const proposer = mutantsIn('proposer.ts');
const replica = mutantsIn('replica.ts');
const pushLeader = mutantsIn('alternatives/push-leader/solution.ts');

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
  acceptor('rounds-as-text', {
    killedBy: 'A1',
    bug: 'Rounds are compared as text.',
    find: 'isBelow(ballot, this.#promised)',
    replace: '`${ballot.round}.${ballot.node}` < `${this.#promised.round}.${this.#promised.node}`',
  }),
  acceptor('refusal-without-ballot', {
    killedBy: 'A1',
    bug: 'A refusal does not name the promise.',
    find: '{ ok: false, promised: this.#promised }',
    replace: '{ ok: false }',
  }),
  acceptor('refused-but-stored', {
    killedBy: 'A1',
    bug: 'A proposal is stored before its ballot is compared.',
    find: 'if (isBelow(proposal.ballot, this.#promised))',
    replace: 'if (isBelow(proposal.ballot, this.#promised) && [this.#store(proposal)])',
  }),
  acceptor('refuses-in-silence', {
    killedBy: 'A1',
    bug: 'A request with a low ballot gets no reply.',
    find: 'return { ok: false, promised: this.#promised };',
    replace: 'return new Promise(() => {});',
  }),
  acceptor('first-value-stays', {
    killedBy: 'A2',
    bug: 'A slot keeps the first proposal that was accepted for it.',
    common: true,
    find: 'if (old && !isBelow(old.ballot, proposal.ballot)) return false;',
    replace: 'if (old) return false;',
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
  acceptor('same-value-keeps-its-ballot', {
    killedBy: 'A2',
    bug: 'An accept of the value that a slot has is taken for a repetition.',
    find: 'if (old && !isBelow(old.ballot, proposal.ballot)) return false;',
    replace: 'if (old?.value === proposal.value) return false;',
  }),
  acceptor('proposals-pile-up', {
    killedBy: 'A2',
    bug: 'A proposal is added to those of its slot, and replaces none.',
    find: 'this.#accepted.filter((other) => other !== old)',
    replace: 'this.#accepted',
  }),
  acceptor('own-ballot-not-reported', {
    killedBy: 'A2',
    bug: 'A repeated prepare reports nothing of its own ballot.',
    find: '({ slot }) => slot >= from',
    replace: '(one) => isBelow(one.ballot, ballot) && one.slot >= from',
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
    find: 'await (isNew ? this.#save() : this.#storage.synced());',
    replace: '',
  }),
  acceptor('ok-before-the-disk', {
    killedBy: 'A4',
    bug: 'An accept is answered while it is being written.',
    find: 'await (isNew || isStored ? this.#save() : this.#storage.synced());',
    replace: 'void this.#save();',
  }),
  acceptor('repetition-does-not-wait', {
    killedBy: 'A4',
    bug: 'A repeated prepare is answered while the first is being written.',
    find: 'await (isNew ? this.#save() : this.#storage.synced());',
    replace: 'if (isNew) await this.#save();',
  }),
  acceptor('promise-of-accept-not-saved', {
    killedBy: 'A4',
    bug: 'An accept raises the promise in memory, but only that of a prepare is saved.',
    edit: [
      { find: 'this.#promised = ballot;', replace: 'this.#promised = this.prepared = ballot;' },
      {
        find: '{ promised: this.#promised, accepted',
        replace: '{ promised: this.prepared ?? this.#storage.found?.promised, accepted',
      },
    ],
  }),
  acceptor('repeated-accept-does-not-wait', {
    killedBy: 'A4',
    bug: 'A repeated accept is answered while the first is being written.',
    find: 'await (isNew || isStored ? this.#save() : this.#storage.synced());',
    replace: 'if (isNew || isStored) await this.#save();',
  }),
  acceptor('changed-after-the-write', {
    killedBy: 'A5',
    bug: 'An accepted proposal is written first, and enters the state afterwards.',
    common: true,
    find: 'const isStored =',
    replace:
      'await this.#storage.save({ promised: this.#promised, accepted: [...this.#accepted.filter(({ slot }) => slot !== proposal.slot), proposal] });\nconst isStored =',
  }),
  acceptor('promise-set-after-the-write', {
    killedBy: 'A6',
    bug: 'A promise is written first, and enters the state afterwards.',
    find: 'this.#promised = ballot;',
    replace:
      'if (isNew) await this.#storage.save({ promised: ballot, accepted: this.#accepted });\nthis.#promised = ballot;',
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
  proposer('empty-value-is-none', {
    killedBy: 'B1',
    bug: 'A reported value that is empty is taken for no report.',
    find: '?.value ?? own',
    replace: '?.value || own',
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
  attempt('timeout-not-caught', {
    killedBy: 'B2',
    bug: 'The timeout of one call ends the whole attempt with an error.',
    find: 'return new Promise((resolve) => {',
    replace:
      "return new Promise((resolve, reject) => {\nsetTimeout(() => reject(new Error('no majority')), 1000);",
  }),
  attempt('accepts-counted-twice', {
    killedBy: 'B2',
    bug: 'In phase 2 all acceptors are asked again, and each ok counts.',
    find: 'for (const acceptor of acceptors) void retry(acceptor);',
    replace:
      'acceptors.forEach(retry);\nif (this.isPrepared) setTimeout(() => acceptors.forEach(retry), 300);\nthis.isPrepared = true;',
  }),
  attempt('first-report-wins', {
    killedBy: 'B3',
    bug: 'The proposer takes the first value that is reported.',
    isExample: true,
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
  attempt('waits-for-a-majority-of-refusals', {
    killedBy: 'B4',
    bug: 'An attempt ends only when a majority has said ok, or has refused.',
    find: 'else if (reply && !this.isOver) {',
    replace:
      'else if (reply && !this.isOver && 2 * (this.refusals = (this.refusals ?? 0) + 1) > acceptors.length) {',
  }),
  proposer('round-not-saved', {
    killedBy: 'B5',
    bug: 'A proposer begins with round 1 in each life.',
    common: true,
    find: 'this.#storage.found ?? 0',
    replace: '0',
  }),
  proposer('round-saved-too-late', {
    killedBy: 'B5',
    bug: 'A round is used while it is being written.',
    find: 'await this.#storage.save',
    replace: 'void this.#storage.save',
  }),
  proposer('only-first-round-saved', {
    killedBy: 'B5',
    bug: 'The round is saved when a life begins, but not after a refusal.',
    find: 'await this.#storage.save(++round);',
    replace: 'if (round++ === (this.#storage.found ?? 0)) await this.#storage.save(round);',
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
    find: 'storage.found?.accepted ?? []',
    replace: '[]',
  }),
  proposer('old-promises-count', {
    killedBy: 'B8',
    bug: 'The promises for one ballot are used for the next as well.',
    find: 'await attempt.prepare(0)',
    replace: '(this.reported ??= await attempt.prepare(0))',
  }),
  attempt('late-promise-counts', {
    killedBy: 'B9',
    bug: 'A late promise for the last ballot counts for the next.',
    common: true,
    edit: [
      { find: 'const oks: Ok[] = [];', replace: 'const oks = (latestOks = []);' },
      {
        find: 'if (reply?.ok) oks.push(reply);',
        replace: 'if (reply?.ok) (this.isOver ? latestOks : oks).push(reply);',
      },
      { find: 'export class Attempt', replace: 'let latestOks;\nexport class Attempt' },
      { file: 'proposer.ts', find: 'BACK_OFF_MS = 500', replace: 'BACK_OFF_MS = 250' },
    ],
  }),
  attempt('equal-reports-are-chosen', {
    killedBy: 'B9',
    bug: 'A value that a majority reports counts as chosen, whatever the ballots.',
    find: 'const highest = new Map<Slot, Proposal>();',
    replace:
      'if (promises.every(({ accepted }) => accepted.length > 0 && accepted[0].value === promises[0].accepted[0].value)) this.accept = async () => true;\nconst highest = new Map<Slot, Proposal>();',
  }),
  attempt('phase-gives-up', {
    killedBy: 'B10',
    bug: 'An acceptor is asked a hundred times, and then never again.',
    find: 'while (!reply &&',
    replace: 'for (let tries = 0; tries < 100; tries++) if (!reply &&',
  }),
  attempt('back-off-without-limit', {
    killedBy: 'B10',
    bug: 'The wait between two calls doubles without a limit.',
    find: 'await rpc(acceptor).catch(onTimeout);',
    replace:
      'await rpc(acceptor).catch(() => new Promise((go) => setTimeout(go, (this.waitMs = 1.3 * (this.waitMs ?? 5)))));',
  }),
  attempt('timeout-too-short', {
    killedBy: 'B10',
    bug: 'A call waits for 50 ms.',
    find: 'timeoutMs: 200',
    replace: 'timeoutMs: 50',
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
    find: 'if (!(await this.#attempt?.accept(slot, value))) return false;',
    replace: 'void this.#attempt?.accept(slot, value);',
  }),
  replica('follower-takes-commands', {
    killedBy: 'C1',
    bug: 'A replica that does not lead returns true from propose.',
    find: "'leader') return false;",
    replace: "'leader') return true;",
  }),
  replica('ballot-not-shown', {
    killedBy: 'C1',
    bug: 'inspect shows no ballot.',
    find: 'this.#attempt?.ballot ?? NO_BALLOT',
    replace: 'NO_BALLOT',
  }),
  replica('leads-before-phase-one', {
    killedBy: 'C1',
    bug: 'A candidate says that it leads.',
    find: "this.#role = 'candidate';",
    replace: "this.#role = 'leader';",
  }),
  replica('empty-command-is-a-no-op', {
    killedBy: 'C1',
    bug: 'An empty command is proposed as a no-op.',
    find: 'this.#nextSlot++, command',
    replace: 'this.#nextSlot++, command || null',
  }),
  replica('equal-commands-merged', {
    killedBy: 'C1',
    bug: 'A command that equals the one before it gets no slot.',
    find: 'void this.#choose(this.#nextSlot++, command);',
    replace:
      'if (command !== this.last) void this.#choose(this.#nextSlot++, command);\nthis.last = command;',
  }),
  replica('commands-numbered', {
    killedBy: 'C1',
    bug: 'A leader puts a number before each command.',
    find: 'this.#nextSlot++, command',
    replace: 'this.#nextSlot++, `${this.#nextSlot}:${command}`',
  }),
  replica('both-phases-each-time', {
    killedBy: 'C2',
    bug: 'The leader runs phase 1 for every command.',
    common: true,
    find: 'if (!(await this.#attempt?.accept(slot, value))) return false;',
    replace:
      'if (value !== null) await this.#attempt?.prepare(slot);\nif (!(await this.#attempt?.accept(slot, value))) return false;',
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
    find: 'if (!(await this.#attempt?.accept(slot, value))) return false;',
    replace:
      'while (this.#log.length < slot) await new Promise((go) => setTimeout(go, 5));\nif (!(await this.#attempt?.accept(slot, value))) return false;',
  }),
  replica('probes-with-prepare', {
    killedBy: 'C2',
    bug: 'An idle leader repeats phase 1 to see whether it still leads.',
    find: 'isConfirmed = await this.#choose(slot, null);',
    replace:
      'isConfirmed = (await this.#choose(slot, null)) && (await this.#attempt.prepare(slot));',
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
    find: 'this.#learn(slot, [value]);',
    replace: 'this.#learn(value === null ? slot : this.#log.length, [value]);',
  }),
  replica('gap-saved-as-a-no-op', {
    killedBy: 'C4',
    bug: 'Chosen values are saved in an array by slot, whose holes come back as no-ops.',
    find: 'if (this.#log.length === before) return;',
    replace:
      'const log = [...this.#log];\nfor (const [slot, value] of this.#outOfOrder) log[slot] = value;\nif (this.#log.length === before) return void (log.length > before && this.#storage.save({ round: this.#round, log }));',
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
  {
    name: 'leader-skips-what-a-peer-has-learnt',
    killedBy: 'C5',
    bug: 'A new leader begins behind the slots that another replica is known to have, though that one may never return (scylladb#24630).',
    edit: [
      { find: '  #durableLength = 0;', replace: '  #durableLength = 0;\n  #longestLog = 0;' },
      {
        find: '      const values = this.#log.slice(from,',
        replace: `      const ping = { ballot, from: this.#log.length, values: [] };
      this.#node.call(other, 'heartbeat', ping, RPC_OPTIONS).catch(onTimeout);
      const values = this.#log.slice(from,`,
      },
      {
        find: '    this.#learn(from, values);',
        replace:
          '    this.#learn(from, values);\n    this.#longestLog = Math.max(this.#longestLog, from);',
      },
      {
        find: 'let slot = this.#log.length;',
        replace: 'let slot = Math.max(this.#log.length, this.#longestLog);',
      },
    ].map((edit) => ({ file: 'replica.ts', ...edit })),
  },
  replica('leader-ignores-refusals', {
    killedBy: 'C6',
    bug: 'A leader steps down only for a heartbeat of another.',
    common: true,
    edit: [
      {
        find: '(promised) =>\n      this.#becomeFollower(promised)',
        replace: "(promised) => this.#role === 'leader' || this.#becomeFollower(promised)",
      },
      { find: '(isConfirmed ? probe() : this.#becomeFollower(NO_BALLOT))', replace: 'probe()' },
    ],
  }),
  replica('deposed-leader-keeps-its-role', {
    killedBy: 'C6',
    bug: 'A leader that hears of a higher ballot stops working, but still says that it leads.',
    find: "this.#role = 'follower';",
    replace: "if (this.#role !== 'leader') this.#role = 'follower';",
  }),
  replica('campaign-before-the-disk', {
    killedBy: 'C7',
    bug: 'A replica campaigns while its round is being written.',
    find: 'await this.#save();',
    replace: 'void this.#save();',
  }),
  replica('log-replaces-the-round', {
    killedBy: 'C7',
    bug: 'The log is saved with the round that the replica found when it booted.',
    find: 'void this.#save();',
    replace:
      'const { length } = this.#log;\nthis.#storage.save({ round: this.#storage.found?.round, log: this.#log }).then(() => (this.#durableLength = length));',
  }),
  replica('repeated-in-the-new-ballot', {
    killedBy: 'C8',
    bug: 'An unanswered accept is repeated with whatever ballot the replica has by then.',
    find: 'if (!(await this.#attempt?.accept(slot, value))) return false;',
    replace:
      'while (!(await this.#attempt.accept(slot, value))) await new Promise((go) => setTimeout(go, 200));',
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
  replica('leader-never-probes', {
    killedBy: 'C10',
    bug: 'A leader without commands never turns to the acceptors.',
    common: true,
    find: '(isConfirmed ? probe() : this.#becomeFollower(NO_BALLOT))',
    replace: 'isConfirmed',
  }),
  replica('leader-ignores-silence', {
    killedBy: 'C11',
    bug: 'A leader steps down when it is refused, but not when no acceptor answers.',
    common: true,
    find: '(isConfirmed ? probe() : this.#becomeFollower(NO_BALLOT))',
    replace: 'isConfirmed && probe()',
  }),
  attempt('half-is-enough-for-a-log', {
    killedBy: 'C12',
    bug: 'A replica takes half of the acceptors for a majority.',
    find: '2 * oks.length > acceptors.length',
    replace: "2 * oks.length > acceptors.length - (this.#node.id.startsWith('r') ? 1 : 0)",
  }),
  attempt('majority-of-all-peers', {
    killedBy: 'C12',
    bug: 'A replica counts the other replicas when it works out a majority.',
    find: '2 * oks.length > acceptors.length',
    replace: '2 * oks.length > Math.min(this.#node.peers.length, 2 * acceptors.length - 1)',
  }),
  attempt('accept-gives-up', {
    killedBy: 'C13',
    bug: 'A leader stops repeating an accept after ten seconds, and stays leader.',
    find: "const oks = await this.#quorum((to) => this.#node.call(to, 'accept', args, RPC_OPTIONS));",
    replace:
      "let calls = 150;\nconst oks = await this.#quorum((to) => calls-- > 0 ? this.#node.call(to, 'accept', args, RPC_OPTIONS) : new Promise(() => {}));",
  }),
  replica('refusal-raises-no-round', {
    killedBy: 'C14',
    bug: 'A replica that is refused campaigns with its own next round.',
    find: 'this.#round = Math.max(this.#round, round);',
    replace: '',
  }),
  replica('slots-sorted-as-text', {
    killedBy: 'C14',
    bug: 'A new leader finds the last reported slot by sorting the slots as text.',
    find: '...reported.keys()',
    replace: '[...reported.keys()].sort().at(-1) ?? -1',
  }),
  attempt('command-beats-no-op', {
    killedBy: 'C14',
    bug: 'A reported command is preferred to a no-op with a higher ballot.',
    find: '!known || isBelow(known.ballot, proposal.ballot)',
    replace: '!known || (proposal.value !== null && isBelow(known.ballot, proposal.ballot))',
  }),
  attempt('acceptances-of-old-ballots-count', {
    killedBy: 'C15',
    bug: 'A replica counts the oks for a slot over all its ballots.',
    edit: [
      {
        find: "const oks = await this.#quorum((to) => this.#node.call(to, 'accept', args, RPC_OPTIONS));",
        replace:
          "const voters = (votersOf[slot] ??= new Set());\nconst oks = await this.#quorum((to) => this.#node.call(to, 'accept', args, RPC_OPTIONS).then((reply) => (reply.ok && voters.add(to), reply)));\nif (2 * voters.size > acceptorsIn(this.#node.peers).length) return true;",
      },
      { find: 'export class Attempt', replace: 'const votersOf = {};\nexport class Attempt' },
    ],
  }),
  replica('old-campaign-goes-on', {
    killedBy: 'C15',
    bug: 'A campaign goes on after its candidate has heard of a higher ballot.',
    find: 'if (this.#attempt) this.#attempt.isOver = true;',
    replace: '',
  }),
  replica('one-value-for-each-heartbeat', {
    killedBy: 'C16',
    bug: 'A replica that is behind gets one value with each heartbeat.',
    find: 'VALUES_PER_MESSAGE_MAX = 100',
    replace: 'VALUES_PER_MESSAGE_MAX = 1',
  }),
  replica('replica-never-goes-back', {
    killedBy: 'C16',
    bug: 'A leader never sends again what a replica has once applied.',
    edit: [
      { find: 'return this.#durableLength;', replace: 'return this.#log.length;' },
      {
        find: 'this.#peerLengths.set(other, slots)',
        replace: 'this.#peerLengths.set(other, Math.max(slots, this.#peerLengths.get(other)))',
      },
      { find: 'setInterval(() => this.#sendForget(), FORGET_MS),', replace: '' },
    ],
  }),
  replica('probe-too-impatient', {
    killedBy: 'C17',
    bug: 'A leader steps down when the acceptors take 80 ms.',
    find: 'PROBE_MS = 500',
    replace: 'PROBE_MS = 80',
  }),
  replica('candidate-ignores-refusals', {
    killedBy: 'C18',
    bug: 'A candidate that is refused waits for the heartbeat of the winner.',
    find: '(promised) =>\n      this.#becomeFollower(promised)',
    replace: "(promised) => this.#role === 'candidate' || this.#becomeFollower(promised)",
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
  acceptor('forgotten-slot-promises-nothing', {
    killedBy: 'D1',
    bug: 'An accept for a forgotten slot gets an ok, whatever its ballot.',
    find: 'if (isBelow(proposal.ballot, this.#promised))',
    replace:
      'if (proposal.slot < this.#forgottenBelow) return { ok: true };\nif (isBelow(proposal.ballot, this.#promised))',
  }),
  acceptor('forgotten-slot-not-saved', {
    killedBy: 'D1',
    bug: 'An accept for a forgotten slot raises the promise only in memory.',
    find: 'isNew || isStored ?',
    replace: 'isStored ?',
  }),
  replica('forget-sent-once', {
    killedBy: 'D2',
    bug: 'A forget is sent only when its number has grown.',
    common: true,
    find: 'Math.min(this.#durableLength, ...this.#peerLengths.values());',
    replace:
      'Math.min(this.#durableLength, ...this.#peerLengths.values());\nif (this.told === below) return;\nthis.told = below;',
  }),
  replica('forget-until-answered', {
    killedBy: 'D2',
    bug: 'A forget is repeated only until it is answered.',
    find: "this.#node.call(acceptor, 'forget', { below }, RPC_OPTIONS).catch(onTimeout);",
    replace:
      "if (this[acceptor] !== below) this.#node.call(acceptor, 'forget', { below }, RPC_OPTIONS).then(() => (this[acceptor] = below), onTimeout);",
  }),
  replica('silent-replica-left-out', {
    killedBy: 'D3',
    bug: 'Replicas that have never answered do not hold forgetting back.',
    common: true,
    find: '...this.#peerLengths.values()',
    replace: '...[...this.#peerLengths.values()].filter((slots) => slots > 0)',
  }),
  replica('restarted-replica-leaves-silent-one-out', {
    killedBy: 'D3',
    bug: 'After a restart, only the replicas that have answered since hold forgetting back.',
    find: '...this.#peerLengths.values()',
    replace:
      '...[...this.#peerLengths.values()].filter((slots) => slots > 0 || !this.#storage.found?.log.length)',
  }),
  replica('applied-is-durable', {
    killedBy: 'D4',
    bug: 'A replica reports what it has applied, not what is on its disk.',
    common: true,
    find: 'return this.#durableLength;',
    replace: 'return this.#log.length;',
  }),
  replica('own-disk-left-out', {
    killedBy: 'D4',
    bug: 'The leader waits for the disks of the others, but not for its own.',
    find: 'Math.min(this.#durableLength,',
    replace: 'Math.min(this.#log.length,',
  }),
  replica('log-not-read', {
    killedBy: 'D4',
    bug: 'A replica begins each life with an empty log.',
    find: 'storage.found?.log ?? []',
    replace: '[]',
  }),
  replica('durable-as-after-the-write', {
    killedBy: 'D4',
    bug: 'What was applied during a write counts as durable when that write ends.',
    find: 'this.#durableLength = length;',
    replace: 'this.#durableLength = this.#log.length;',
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
    replace: 'await this.#storage.save({ round: this.#round, log: [] });',
  }),
  acceptor('holes-stay-on-the-disk', {
    killedBy: 'D7',
    bug: 'A forgotten slot is saved as a hole in an array.',
    find: '{ promised: this.#promised, accepted',
    replace: '{ holes: Array(this.#forgottenBelow), promised: this.#promised, accepted',
  }),
  acceptor('forget-undoes-an-accept', {
    killedBy: 'D8',
    bug: 'A forget picks the slots to keep, waits for the disk, and only then replaces the state.',
    find: 'this.#accepted = kept;',
    replace: 'this.#storage.synced().then(() => (this.#accepted = kept)).then(() => this.#save());',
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
    find: 'await (isNew ? this.#save() : this.#storage.synced());',
    replace: 'await this.#save();',
  }),
  replica('followers-answer', {
    killedBy: 'E1',
    bug: 'A replica that does not lead answers with what it has applied.',
    find: "'leader') return null;",
    replace: "'leader') return this.#log.length;",
  }),
  acceptor('saves-each-accept', {
    killedBy: 'E1',
    bug: 'An acceptor writes for an accept that changes nothing.',
    find: 'await (isNew || isStored ? this.#save() : this.#storage.synced());',
    replace: 'await this.#save();',
  }),
  acceptor('saves-each-forget', {
    killedBy: 'E1',
    bug: 'An acceptor writes for a forget that changes nothing.',
    find: 'if (kept.length === this.#accepted.length) return null;',
    replace: '',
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
  replica('read-loses-patience', {
    killedBy: 'E3',
    bug: 'A read that has waited for two seconds is answered with what is applied by then.',
    find: 'return new Promise((answer) => this.#reads.push({ slots, answer }));',
    replace:
      'return new Promise((answer) => {\nthis.#reads.push({ slots, answer });\nsetTimeout(() => answer(this.#log.length), 2000);\n});',
  }),
  replica('read-joins-a-confirmation', {
    killedBy: 'E4',
    bug: 'A read shares a confirmation that began before it.',
    find: 'await this.#attempt?.prepare(slots)',
    replace:
      'await (this.shared ??= this.#attempt.prepare(slots).finally(() => { this.shared = undefined; }))',
  }),
  replica('confirmed-until-a-timer', {
    killedBy: 'E4',
    bug: 'A confirmation is trusted until a timer of 100 ms fires.',
    find: 'if (!(await this.#attempt?.prepare(slots))) return null;',
    replace:
      'if (!this.isTrusted) {\nif (!(await this.#attempt?.prepare(slots))) return null;\nthis.isTrusted = true;\nsetTimeout(() => (this.isTrusted = false), 100);\n}',
  }),
  replica('reads-left-waiting', {
    killedBy: 'E5',
    bug: 'A leader that steps down leaves its reads waiting.',
    find: 'for (const { answer } of this.#reads.splice(0)) answer(null);',
    replace: '',
  }),
  replica('read-waits-for-a-quiet-log', {
    killedBy: 'E7',
    bug: 'A read waits until no slot is open.',
    find: 'if (slots <= this.#log.length) return slots;',
    replace:
      "while (this.#role === 'leader' && this.#log.length < this.#nextSlot) await new Promise((go) => setTimeout(go, 5));\nreturn this.#role === 'leader' ? slots : null;",
  }),
  replica('confirmation-not-repeated', {
    killedBy: 'E7',
    bug: 'A read whose requests are lost waits for ever.',
    find: 'await this.#attempt?.prepare(slots)',
    replace:
      "await new Promise((go) => { const all = acceptorsIn(this.#node.peers); let oks = 0; for (const to of all) this.#node.call(to, 'prepare', { ballot: this.#attempt.ballot, from: slots }).then(({ ok }) => (!ok || 2 * ++oks > all.length) && go(ok), onTimeout); })",
  }),
  replica('candidate-keeps-reads', {
    killedBy: 'E8',
    bug: 'A read that comes during a campaign is never answered.',
    find: "if (this.#role !== 'leader') return null;",
    replace:
      "if (this.#role === 'candidate') return new Promise(() => {});\nif (this.#role !== 'leader') return null;",
  }),
  replica('election-back-off-never-reset', {
    bug: 'The election timeout grows with each campaign, and a success does not reset it.',
    killedBy: 'C13',
    edit: [
      {
        find: 'ELECTION_MS * (1 + Math.random())',
        replace: 'ELECTION_MS * (1.3 ** (this.campaigns ?? 0) + Math.random())',
      },
      {
        find: "this.#role = 'candidate';",
        replace: "this.#role = 'candidate';\nthis.campaigns = (this.campaigns ?? 0) + 1;",
      },
    ],
  }),
  pushLeader('any-acceptor-keeps-leader-alive', {
    bug: 'An answer of any single acceptor counts as contact with the quorum.',
    killedBy: 'C11',
    edit: [
      ...SELECT_PUSH_LEADER,
      {
        find: "node.call(to, 'forget', { below }).catch(ignore);",
        replace:
          "\n      node.call(to, 'forget', { below }).then(() => {\n        this.#confirmedMs = performance.now();\n      }, ignore);",
      },
    ],
  }),
  replica('no-read-before-first-command', {
    bug: 'A read needs a last slot to wait for, and a leader that inherits none has none until a command comes.',
    killedBy: 'E1',
    edit: [
      {
        find: 'void this.#choose(this.#nextSlot++, command);',
        replace: 'this.lastSlot = this.#nextSlot;\nvoid this.#choose(this.#nextSlot++, command);',
      },
      {
        find: 'const sendHeartbeats = ',
        replace:
          'if (reported.size > 0) this.lastSlot = this.#nextSlot - 1;\nconst sendHeartbeats = ',
      },
      {
        find: 'const slots = this.#nextSlot;',
        replace: 'if (this.lastSlot === undefined) return null;\nconst slots = this.#nextSlot;',
      },
    ],
  }),
  replica('busy-leader-never-probes', {
    bug: 'Only an idle leader checks that it reaches the acceptors, so one that keeps getting commands never steps down.',
    killedBy: 'C11',
    edit: [
      {
        find: '  #nextSlot: Slot = 0;',
        replace: `  #nextSlot: Slot = 0;
  #proposedAtMs = -Infinity;`,
      },
      {
        find: '    void this.#choose(this.#nextSlot++, command);',
        replace: `    this.#proposedAtMs = performance.now();
    void this.#choose(this.#nextSlot++, command);`,
      },
      {
        find: '    return setInterval(() => (isConfirmed ? probe() : this.#becomeFollower(NO_BALLOT)), PROBE_MS);',
        replace: `    return setInterval(() => {
      if (performance.now() - this.#proposedAtMs < PROBE_MS) return;
      if (isConfirmed) void probe();
      else this.#becomeFollower(NO_BALLOT);
    }, PROBE_MS);`,
      },
    ],
  }),
  replica('probes-begin-after-first-choice', {
    bug: 'A leader sends heartbeats at once, but watches its quorum only once its opening no-op is chosen.',
    killedBy: 'C11',
    find: `    void probe();
    return setInterval(() => (isConfirmed ? probe() : this.#becomeFollower(NO_BALLOT)), PROBE_MS);`,
    replace: `    let isOpened = false;
    void probe().then(() => {
      isOpened = true;
    });
    return setInterval(() => isOpened && (isConfirmed ? probe() : this.#becomeFollower(NO_BALLOT)), PROBE_MS);`,
  }),
  replica('new-leader-backs-up-slot-by-slot', {
    bug: 'A new leader assumes that the others have its log, and goes back one slot with each heartbeat.',
    killedBy: 'C16',
    edit: [
      {
        find: '  #nextSlot: Slot = 0;',
        replace: `  #nextSlot: Slot = 0;
  readonly #sendFrom = new Map<NodeId, Slot>();`,
      },
      {
        find: "    this.#role = 'leader';",
        replace: `    this.#role = 'leader';
    for (const other of this.#peerLengths.keys()) this.#sendFrom.set(other, this.#log.length);`,
      },
      {
        find: 'for (const [other, from] of this.#peerLengths) {',
        replace: 'for (const [other, from] of this.#sendFrom) {',
      },
      {
        find: '      call.then((slots) => this.#peerLengths.set(other, slots), onTimeout);',
        replace: `      call.then((slots) => {
        this.#peerLengths.set(other, slots);
        this.#sendFrom.set(other, Math.max(slots, from - 1));
      }, onTimeout);`,
      },
    ],
  }),
  attempt('late-refusal-lowers-the-round', {
    killedBy: 'B5',
    bug: 'A late refusal of an earlier ballot sets the round back, so a ballot is used again.',
    find: 'else if (reply && !this.isOver) {',
    replace: 'else if (reply) {',
  }),
  replica('late-heartbeat-lowers-the-round', {
    killedBy: 'C8',
    bug: 'A replica takes the round of each heartbeat or refusal, even one below its own.',
    find: 'this.#round = Math.max(this.#round, round);',
    replace: 'if (round > 0) this.#round = round;',
  }),
  replica('read-gives-up-behind-open-slots', {
    killedBy: 'E8',
    bug: 'A leader answers null if more than five slots are still open when its read is confirmed.',
    find: 'if (slots <= this.#log.length) return slots;',
    replace:
      'if (slots <= this.#log.length) return slots;\nif (slots > this.#log.length + 5) return null;',
  }),
]);
