/**
 * Bugs that people write around logs, disks and replicas. Each must be killed by the scenario it
 * names.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import { FORWARDING, USE_INDEPENDENT_SOLUTION, WRITE_BEHIND } from './variants.ts';

const records = mutantsIn('records.ts');
const wal = mutantsIn('wal.ts');
const store = mutantsIn('store.ts');
const log = mutantsIn('log.ts');
const replica = mutantsIn('replica.ts');
const primary = mutantsIn('primary.ts');
const choose = mutantsIn('choose.ts');
const client = mutantsIn('client.ts');
// These are for bugs that the design of the reference cannot have.
const writeBehind = mutantsIn('alternatives/write-behind/solution.ts');
const forwarding = mutantsIn('alternatives/forwarding/solution.ts');
const independentPrimary = mutantsIn('alternatives/independent/primary.ts');
const independentRecords = mutantsIn('alternatives/independent/records.ts');
const independentWal = mutantsIn('alternatives/independent/wal.ts');
const independentReplica = mutantsIn('alternatives/independent/replica.ts');
const independentFollower = mutantsIn('alternatives/independent/follower.ts');

/**
 * Pending records follow a checkpoint that has them, and a boot skips those that meet `isCovered`.
 */
const repeatsPendingRecords = (isCovered: string) => [
  { file: 'replica.ts', find: 'checkpointCoversPending: true,', replace: '' },
  {
    file: 'log.ts',
    find: 'put(entry: Entry): void {',
    replace: `put(entry: Entry): void {\n    if (${isCovered}) return;`,
  },
];

export default defineMutants([
  // ── Records ─────────────────────────────────────────────────────────────────────────────────
  records('payload-not-checked', {
    bug: 'The checksum is written, and never compared.',
    killedBy: 'A4',
    find: 'if (crc32(text) !== textCrc)',
    replace: "if (textCrc === '')",
  }),
  records('length-not-checked', {
    bug: 'Only the payload has a checksum: a length that has rotted looks like a torn tail.',
    killedBy: 'A4',
    common: true,
    find: 'if (crc32(length) !== lengthCrc)',
    replace: "if (lengthCrc === '')",
  }),
  records('rot-cut-away', {
    bug: 'Whatever does not match its checksum is taken for a torn tail, and cut away with all that follows.',
    killedBy: 'A4',
    common: true,
    isExample: true,
    find: 'if (crc32(text) !== textCrc) throw',
    replace: 'if (crc32(text) !== textCrc) break;\n    if (at < 0) throw',
  }),
  records('rot-skipped', {
    bug: 'A record that has rotted is left out, and the rest is served.',
    killedBy: 'A4',
    find: 'if (crc32(text) !== textCrc) throw',
    replace:
      'if (crc32(text) !== textCrc) {\n      at = end;\n      continue;\n    }\n    if (at < 0) throw',
  }),
  records('torn-is-corrupt', {
    bug: 'A record that was never finished is called corrupt, so the store does not start after a crash.',
    killedBy: 'A3',
    common: true,
    find: 'if (content.length < end) break;',
    replace: "if (content.length < end) throw new CorruptLog('cut short');",
  }),
  records('not-ascii', {
    bug: 'The length counts characters, but the file has bytes.',
    killedBy: 'A1',
    find: '/[\\u0080-\\uffff]/g',
    replace: '/[\\uffff]/g',
  }),
  // ── The log ─────────────────────────────────────────────────────────────────────────────────
  wal('no-fsync', {
    bug: 'A put is acknowledged when it is written, not when it is durable.',
    killedBy: 'A2',
    common: true,
    find: '        await disk.fsync(file);\n',
    replace: '',
  }),
  wal('torn-tail-left', {
    bug: 'A torn tail is not read, and not removed either: the next record is appended to it.',
    killedBy: 'A3',
    common: true,
    find: 'if (wholeBytes < bytes.length) await disk.truncate(file, wholeBytes);',
    replace: '',
  }),
  wal('one-fsync-each', {
    bug: 'Each put has an fsync of its own.',
    killedBy: 'A5',
    common: true,
    find: 'const batch = this.#waiting;\n      this.#waiting = [];',
    replace: 'const batch = this.#waiting.splice(0, 1);',
  }),
  wal('waits-for-company', {
    bug: 'The worker sleeps before each batch, to make it larger.',
    killedBy: 'A5',
    find: 'const batch = this.#waiting;',
    replace:
      'await new Promise((resolve) => setTimeout(resolve, 50));\n      const batch = this.#waiting;',
  }),
  wal('log-grows', {
    bug: 'The log is never rewritten.',
    killedBy: 'A6',
    find: 'GROWTH_FACTOR * this.#baseBytes)) {',
    replace: 'GROWTH_FACTOR * this.#baseBytes) && GROWTH_FACTOR === 0) {',
  }),
  wal('always-rewritten', {
    bug: 'The log is rewritten after each batch.',
    killedBy: 'A13',
    find: 'if (this.#bytes > Math.max(LOG_BYTES_MIN, GROWTH_FACTOR * this.#baseBytes)) {',
    replace: 'if (GROWTH_FACTOR > 0) {',
  }),
  wal('checkpoint-not-synced', {
    bug: 'The new log is renamed over the old one before it is durable.',
    killedBy: 'A9',
    common: true,
    find: '      await disk.fsync(next);\n',
    replace: '',
  }),
  wal('directory-not-synced', {
    bug: 'The rename is not made durable: after a crash the old log is there again.',
    killedBy: 'A6',
    common: true,
    find: '    await disk.fsyncDirectory();\n',
    replace: '',
  }),
  wal('rewritten-in-place', {
    bug: 'The new log is written over the old one, not beside it.',
    killedBy: 'A9',
    find: 'await disk.write(next, text);\n      await disk.fsync(next);',
    replace:
      'await disk.write(file, text);\n      await disk.fsync(file);\n      await disk.write(next, text);\n      await disk.fsync(next);',
  }),
  wal('removed-before-rename', {
    bug: 'The old log is removed before the new one takes its name.',
    killedBy: 'A9',
    find: '    await disk.rename(next, file);',
    replace:
      '    await disk.remove(file);\n    await disk.fsyncDirectory();\n    await disk.rename(next, file);',
  }),
  wal('fsync-tried-again', {
    bug: 'After a failed fsync, fsync is called again, and its success is trusted.',
    killedBy: 'A7',
    common: true,
    find: '        await disk.fsync(file);\n        this.#bytes',
    replace: '        await disk.fsync(file).catch(() => disk.fsync(file));\n        this.#bytes',
  }),
  wal('appended-after-failed-fsync', {
    bug: 'A failed fsync is reported to those who wait, and the next records go into the same file.',
    killedBy: 'A7',
    common: true,
    find: '      } catch {\n        this.#needsRewrite = true;\n      }',
    replace:
      '      } catch (error) {\n        this.#bytes += text.length;\n        throw error;\n      }',
  }),
  wal('failed-fsync-ignored', {
    bug: 'A failed fsync is caught, and the put acknowledged.',
    killedBy: 'A7',
    find: '      } catch {\n        this.#needsRewrite = true;',
    replace: '      } catch {\n        return;',
  }),
  wal('directory-sync-failure-ignored', {
    bug: 'The new log has taken the name of the old one, the directory could not be synced, and puts are acknowledged.',
    killedBy: 'A7',
    find: 'await disk.fsyncDirectory();',
    replace: 'await disk.fsyncDirectory().catch(() => {});',
  }),
  wal('full-disk-ignored', {
    bug: 'An append that found no room is followed by an fsync, which succeeds, and by an ok.',
    killedBy: 'A8',
    find: 'await disk.append(file, text);',
    replace: 'await disk.append(file, text).catch(() => {});',
  }),
  wal('unfinished-log-believed', {
    bug: 'A boot reads the new log where there is one, even if it was never finished.',
    killedBy: 'A9',
    find: 'const bytes = await disk.readBytes(file);',
    replace:
      'const bytes = (await disk.readBytes(`${file}.next`)) ?? (await disk.readBytes(file));',
  }),
  records('zeros-end-the-log', {
    bug: 'A header of zeros is taken for the end of the log, and the log goes on behind a failed fsync.',
    killedBy: 'A7',
    edit: [
      {
        find: 'if (crc32(length) !== lengthCrc) throw',
        replace: 'if (/^\\0+$/.test(length)) break;\n    if (crc32(length) !== lengthCrc) throw',
      },
      {
        file: 'wal.ts',
        find: '      } catch {\n        this.#needsRewrite = true;\n      }',
        replace:
          '      } catch (error) {\n        this.#bytes += text.length;\n        throw error;\n      }',
      },
    ],
  }),
  wal('rejection-stops-the-worker', {
    bug: 'After a failed write the worker never writes again.',
    killedBy: 'A8',
    find: 'for (const { reject } of batch) reject(error);\n        continue;',
    replace: 'for (const { reject } of batch) reject(error);\n        return;',
  }),
  wal('refused-put-remembered', {
    bug: 'What the disk has refused is shown all the same.',
    killedBy: 'A8',
    find: 'for (const { reject } of batch) reject(error);',
    replace:
      'this.#options.durable(records);\n        for (const { reject } of batch) reject(error);',
  }),
  // ── The store ───────────────────────────────────────────────────────────────────────────────
  store('not-recovered', {
    bug: 'Nobody reads the log after a boot.',
    killedBy: 'A1',
    find: 'this.#apply(await this.#wal.open());',
    replace: 'await this.#wal.open();',
  }),
  store('shown-before-safe', {
    bug: 'A put changes the map first and the log afterwards, so reads show what a crash takes back.',
    killedBy: 'A2',
    common: true,
    find: 'await this.#wal.append({ key, value });',
    replace: 'this.#values.set(key, value);\n      await this.#wal.append({ key, value });',
  }),
  store('same-value-taken-for-safe', {
    bug: 'A put of the value that was put last is acknowledged at once, while that one is on its way to the disk.',
    killedBy: 'A2',
    edit: [
      {
        find: '  readonly #wal: Wal<Item>;',
        replace: '  readonly #last = new Map<string, string>();\n  readonly #wal: Wal<Item>;',
      },
      {
        find: '    try {\n      await this.#wal.append({ key, value });',
        replace:
          '    if (this.#last.get(key) === value) return { ok: true };\n    this.#last.set(key, value);\n    try {\n      await this.#wal.append({ key, value });',
      },
    ],
  }),
  store('applied-after-await', {
    bug: 'A checkpoint can miss a put that is durable, but not yet in the map.',
    killedBy: 'A6',
    find: 'durable: (items) => this.#apply(items),',
    replace: 'durable: (items) => void setTimeout(() => this.#apply(items), 2),',
  }),
  store('corrupt-is-empty', {
    bug: 'A log that has rotted is treated as empty.',
    killedBy: 'A4',
    find: 'if (error instanceof CorruptLog) return false;',
    replace: 'if (error instanceof CorruptLog) return true;',
  }),
  store('read-only-after-rot', {
    bug: 'After rot, gets are served from a second copy of the log, and puts are answered with corrupt.',
    killedBy: 'A4',
    edit: [
      {
        find: '  readonly #wal: Wal<Item>;',
        replace: '  readonly #wal: Wal<Item>;\n  readonly #mirror: Wal<Item>;',
      },
      {
        find: '    this.#wal = new',
        replace: `    this.#mirror = new Wal<Item>({
      disk: node.disk,
      file: 'mirror',
      checkpoint: () => Array.from(this.#values, ([key, value]) => ({ key, value })),
      durable: () => {},
    });
    this.#wal = new`,
      },
      {
        find: 'return { ok: true };',
        replace: 'await this.#mirror.append({ key, value });\n      return { ok: true };',
      },
      {
        find: "if (!(await this.#isIntact)) return { ok: false, error: 'corrupt' };\n    return",
        replace: 'if (!(await this.#isIntact)) this.#apply(await this.#mirror.open());\n    return',
      },
    ],
  }),
  wal('nothing-written', {
    bug: 'Everything is kept in memory, and the disk is never used.',
    killedBy: 'B2',
    find: '    if (!this.#needsRewrite) {\n',
    replace: "    if (file !== '') return;\n    if (!this.#needsRewrite) {\n",
  }),
  // ── Copies ──────────────────────────────────────────────────────────────────────────────────
  replica('follower-replies-before-durable', {
    bug: 'A follower replies as soon as it has the entry in memory.',
    killedBy: 'B1',
    common: true,
    find: '    await this.#pendingWrites;\n    if (epoch < this.#promised) return this.#reply(false);\n    this.#commit',
    replace: '    this.#commit',
  }),
  primary('sync-counts-one', {
    bug: 'In mode sync the primary waits for one follower, not for all.',
    killedBy: 'B2',
    find: 'sync: others.length }',
    replace: 'sync: 1 }',
  }),
  primary('quorum-without-follower', {
    bug: 'The primary counts itself twice.',
    killedBy: 'B3',
    common: true,
    find: 'quorum: Math.floor(replicas.length / 2)',
    replace: 'quorum: Math.floor(replicas.length / 2) - 1',
  }),
  replica('own-disk-not-waited-for', {
    bug: 'The primary counts its own copy before it is durable.',
    killedBy: 'B4',
    common: true,
    find: 'void durable.then(() => primary.onDurable(index));',
    replace: 'primary.onDurable(index);\n    void durable;',
  }),
  replica('checkpoint-without-the-end', {
    bug: 'A shorter log begins with the values, and lacks the entries that are not committed yet.',
    killedBy: 'B9',
    find: '{ snapshot }, ...this.#log.from(snapshot.index + 1)];',
    replace: '{ snapshot }];',
  }),
  replica('append-not-answered', {
    bug: 'One way through the handler of append ends without a reply.',
    killedBy: 'B1',
    find: 'prev.index + entries.length));\n    return this.#reply(true);',
    replace: 'prev.index + entries.length));\n    return undefined as unknown as AppendReply;',
  }),
  replica('gap-taken', {
    bug: 'A follower appends without looking at what comes before.',
    killedBy: 'C2',
    common: true,
    find: 'if (!this.#log.has(prev) || conflictsWithApplied) return this.#reply(false);',
    replace: 'if (conflictsWithApplied) return this.#reply(false);',
  }),
  primary('commit-not-told', {
    bug: 'A follower learns of a commit only with the next entry.',
    killedBy: 'B5',
    find: 'const args = { epoch, prev, entries, commit };',
    replace: 'const args = { epoch, prev, entries, commit: entries.length > 0 ? commit : 0 };',
  }),
  primary('no-pause-between-heartbeats', {
    bug: 'The primary sends heartbeats as fast as they are answered.',
    killedBy: 'B6',
    find: 'const HEARTBEAT_MS = 50;',
    replace: 'const HEARTBEAT_MS = 1;',
  }),
  primary('whole-log-again', {
    bug: 'A follower whose log is not as expected is sent everything from the beginning, entry by entry.',
    killedBy: 'B6',
    find: '      if (reply.ok) ackedCommit = sentCommit;',
    replace:
      '      if (reply.ok) ackedCommit = sentCommit;\n      follower.next = Math.min(follower.next, this.#log.base.index + 1);',
  }),
  primary('snapshot-never-sent', {
    bug: 'The primary has thrown away what a follower lacks, and sends what it still has.',
    killedBy: 'B7',
    common: true,
    find: 'if (follower.next <= this.#log.base.index) {',
    replace: 'if (follower.next < 0) {',
  }),
  replica('snapshot-without-values', {
    bug: 'A follower takes over the index of the snapshot, but not its values.',
    killedBy: 'B7',
    find: '    this.#values = new Map(Object.entries(snapshot.values));\n    this.#applied',
    replace: '    this.#applied',
  }),
  replica('snapshot-not-written', {
    bug: 'A snapshot that was received is kept in memory only.',
    killedBy: 'B7',
    find: 'void this.#write({ snapshot });',
    replace: '',
  }),
  replica('commit-to-the-end', {
    bug: 'A follower takes everything in its log for committed.',
    killedBy: 'D4',
    find: 'this.#commit(Math.min(commit, prev.index + entries.length));',
    replace: 'this.#commit(this.#log.last.index);',
  }),
  log('appended-at-the-end', {
    bug: 'An entry is appended at the end of the log, whatever its index.',
    killedBy: 'C6',
    find: '    this.#entries.length = entry.index - this.base.index - 1;\n',
    replace: '',
  }),
  replica('late-append-cuts', {
    bug: 'An append that comes late, or twice, cuts away what has followed it.',
    killedBy: 'B8',
    common: true,
    find: 'conflict === undefined ? [] : entries.slice(conflict.index - prev.index - 1);',
    replace: 'entries.filter(({ index }) => index > this.#applied);',
  }),
  replica('late-snapshot-taken', {
    bug: 'A snapshot replaces the whole log, even when it comes late.',
    killedBy: 'B7',
    edit: [
      {
        find: 'if (hasDiverged || snapshot.index > this.#applied) {',
        replace: 'if (hasDiverged || snapshot.index > 0) {',
      },
      {
        find: '      this.#restore(snapshot);\n      void',
        replace:
          '      this.#log.compact({ index: -1, epoch: -1, values: {} });\n      this.#restore(snapshot);\n      void',
      },
    ],
  }),
  replica('restore-not-reported', {
    bug: 'A replica that begins with a snapshot from its disk tells nobody.',
    killedBy: 'B7',
    find: "this.#node.emit('restore', { index: snapshot.index });",
    replace: "if (this.#servingEpoch > 0) this.#node.emit('restore', { index: snapshot.index });",
  }),
  primary('ok-counts-for-all', {
    bug: 'The reply to an append counts for all that the primary has in its log by then.',
    killedBy: 'B3',
    find: 'if (reply.ok) this.#recordMatch(follower, prev.index + entries.length);',
    replace: 'if (reply.ok) this.#recordMatch(follower, this.#log.last.index);',
  }),
  replica('failed-write-forgotten', {
    bug: 'A replica takes a failed write for done.',
    killedBy: 'B9',
    find: '          await sleep(DISK_PAUSE_MS);',
    replace: '          return;',
  }),
  replica('known-entry-confirmed-at-once', {
    bug: 'An append that comes again is answered at once: the entry is in memory, and its fsync under way.',
    killedBy: 'B9',
    find: '    await this.#pendingWrites;\n    if (epoch < this.#promised) return this.#reply(false);\n    this.#commit',
    replace:
      '    if (newEntries.length > 0) await this.#pendingWrites;\n    if (epoch < this.#promised) return this.#reply(false);\n    this.#commit',
  }),
  replica('snapshot-ahead-of-its-values', {
    bug: 'A snapshot has the values of what is committed, and the index of the last entry.',
    killedBy: 'B7',
    find: 'return { ...this.#log.positionAt(this.#applied), values: Object.fromEntries(this.#values) };',
    replace: 'return { ...this.#log.last, values: Object.fromEntries(this.#values) };',
  }),
  primary('two-are-a-majority', {
    bug: 'In mode quorum the primary always waits for one follower, however many there are.',
    killedBy: 'C14',
    find: 'quorum: Math.floor(replicas.length / 2)',
    replace: 'quorum: 1',
  }),
  // ── Failover ────────────────────────────────────────────────────────────────────────────────
  choose('first-to-answer', {
    bug: 'The first replica that has reported is promoted.',
    killedBy: 'C2',
    common: true,
    find: 'b.last.epoch - a.last.epoch || b.last.index - a.last.index',
    replace: 'a.last.epoch * 0 + b.last.index * 0',
  }),
  choose('longest-log', {
    bug: 'The longest log is promoted, even if it ends in an earlier epoch.',
    killedBy: 'C2',
    common: true,
    find: 'b.last.epoch - a.last.epoch || b.last.index - a.last.index',
    replace: 'b.last.index - a.last.index',
  }),
  replica('stale-epoch-taken', {
    bug: 'A follower accepts appends of an epoch that is over.',
    killedBy: 'C3',
    common: true,
    edit: [
      {
        find: '    if (epoch < this.#promised) return this.#reply(false);\n    void this.#promise(epoch);\n    const conflict',
        replace: '    void this.#promise(epoch);\n    const conflict',
      },
      {
        find: '    if (epoch < this.#promised) return this.#reply(false);\n    this.#commit',
        replace: '    this.#commit',
      },
      {
        find: 'return { ok, epoch: this.#promised, agreed',
        replace: 'return { ok, epoch: ok ? 0 : this.#promised, agreed',
      },
    ],
  }),
  replica('old-append-taken', {
    bug: 'A follower looks at the epoch of a snapshot, and not at that of an append.',
    killedBy: 'C15',
    find: '    if (epoch < this.#promised) return this.#reply(false);\n    void this.#promise(epoch);\n    const conflict',
    replace:
      '    const isOld = epoch < this.#promised;\n    if (isOld) epoch = this.#promised;\n    void this.#promise(epoch);\n    const conflict',
  }),
  replica('old-snapshot-taken', {
    bug: 'A follower looks at the epoch of an append, and not at that of a snapshot.',
    killedBy: 'C15',
    find: '    if (epoch < this.#promised) return this.#reply(false);\n    void this.#promise(epoch);\n    // Ignore a stale snapshot',
    replace: '    void this.#promise(epoch);\n    // Ignore a stale snapshot',
  }),
  writeBehind('committed-up-to-its-own-end', {
    bug: 'A follower takes what the primary has committed for committed in its own log, which ends differently.',
    killedBy: 'C4',
    edit: [
      ...WRITE_BEHIND,
      { find: 'this.#applyUpTo(Math.min(commit, end))', replace: 'this.#applyUpTo(commit)' },
    ],
  }),
  writeBehind('followed-epoch-not-written', {
    bug: 'An epoch that a follower learns of from an append is kept in memory only.',
    killedBy: 'C14',
    edit: [
      ...WRITE_BEHIND,
      {
        find: '      this.#record({ promised: epoch, served: this.#servedEpoch });\n    }\n    if (this.#primaryState) this.#stepDown();\n    return true;',
        replace: '    }\n    if (this.#primaryState) this.#stepDown();\n    return true;',
      },
    ],
  }),
  replica('promised-though-the-fsync-failed', {
    bug: 'The fsync of a promise fails, and the fence is answered with yes.',
    killedBy: 'C24',
    find: 'if (ok) await this.#promise(epoch);',
    replace:
      'if (ok) {\n      this.#promised = epoch;\n      this.#primary?.close();\n      this.#primary = undefined;\n      await this.#wal.append({ promised: epoch }).catch(() => {});\n    }',
  }),
  primary('get-not-confirmed', {
    bug: 'A primary answers a get without asking whether it still is primary.',
    killedBy: 'C4',
    common: true,
    find: 'const isAsync = this.#view.mode ===',
    replace: "const isAsync = this.#view.mode !== 'sync' || this.#view.mode ===",
  }),
  primary('refusal-confirms', {
    bug: 'A primary takes any answer for a yes when it asks whether it still is one.',
    killedBy: 'C3',
    find: 'if (reply.epoch > this.#view.epoch) return this.#callbacks.deposed(reply.epoch);\n',
    replace: '',
  }),
  forwarding('answers-before-its-first-entry', {
    bug: 'A new primary answers gets although it does not know yet what the last one has committed.',
    killedBy: 'C16',
    edit: [
      ...FORWARDING,
      {
        find: 'const canRead = this.#applied.index >= primary.first;',
        replace: 'const canRead = true;',
      },
    ],
  }),
  forwarding('fate-told-by-the-index', {
    bug: 'A replaced primary says ok to an open put as soon as anything is committed at its index.',
    killedBy: 'C4',
    edit: [
      ...FORWARDING,
      {
        find: 'if (this.#has({ index, epoch })) answer',
        replace: 'if (this.#has({ index, epoch }) || index > 0) answer',
      },
    ],
  }),
  replica('uncommitted-shown', {
    bug: 'A get looks into the log of the primary, and finds what nobody else has.',
    killedBy: 'C6',
    find: 'return { ok: true, value: this.#values.get(key) ?? null, version: this.#applied };\n  }\n\n',
    replace:
      'const last = this.#log.from(this.#applied + 1).findLast((entry) => entry.key === key);\n    const value = last?.value ?? this.#values.get(key) ?? null;\n    return { ok: true, value, version: this.#applied };\n  }\n\n',
  }),
  replica('compacted-entries-believed', {
    bug: 'A follower takes all that lies within its snapshot for right, though a failover lost it.',
    killedBy: 'C21',
    find: `const conflict = entries.find((entry) => !this.#log.has(entry));`,
    replace: `if (prev.index + entries.length < this.#log.base.index) return this.#reply(true);
    const conflict = entries.find((entry) => !this.#log.has(entry));`,
  }),
  replica('longer-log-kept', {
    bug: 'A follower ignores a snapshot when its own log is longer, whatever is in it.',
    killedBy: 'C6',
    find: 'snapshot.index > this.#applied) {',
    replace: 'snapshot.index > this.#log.last.index) {',
  }),
  primary('old-confirmation-counted', {
    bug: 'A get is confirmed by a reply to something that was sent before it began.',
    killedBy: 'C4',
    find: 'const round = ++this.#round;',
    replace: 'const round = this.#round;',
  }),
  replica('promise-not-written', {
    bug: 'The promise to a new epoch is kept in memory only.',
    killedBy: 'C5',
    common: true,
    find: '      void this.#write({ promised: epoch });\n',
    replace: '',
  }),
  replica('promised-after-telling', {
    bug: 'The reply to a fence leaves before the promise is durable.',
    killedBy: 'C5',
    find: 'if (ok) await this.#promise(epoch);',
    replace: 'if (ok) void this.#promise(epoch);',
  }),
  replica('promise-not-in-checkpoint', {
    bug: 'The promise is left out when the log is rewritten.',
    killedBy: 'C5',
    find: 'return [{ promised: this.#promised }, { snapshot }, ',
    replace: 'return [{ snapshot }, ',
  }),
  replica('promise-from-last-entry', {
    bug: 'A rewritten log keeps the epoch of its last entry, not the promised one.',
    killedBy: 'C8',
    find: 'return [{ promised: this.#promised }, { snapshot }, ',
    replace: 'return [{ promised: this.#log.last.epoch }, { snapshot }, ',
  }),
  replica('promise-not-kept', {
    bug: 'The promise is written, but nobody looks at it before the next boot.',
    killedBy: 'C12',
    find: 'if (ok) await this.#promise(epoch);',
    replace: 'if (ok) await this.#write({ promised: epoch });',
  }),
  replica('fence-tells-commit', {
    bug: 'A replica answers a fence with the last entry that it knows to be committed, not the last it has.',
    killedBy: 'C2',
    common: true,
    find: 'return { ok, last: this.#log.positionAt(this.#log.last.index) };',
    replace: 'return { ok, last: this.#log.positionAt(this.#applied) };',
  }),
  primary('older-epochs-counted', {
    bug: 'Entries of an older epoch are committed by counting their copies.',
    killedBy: 'C11',
    common: true,
    find: 'if (replicatedIndex >= this.#firstIndex && replicatedIndex > this.#callbacks.applied()) {',
    replace: 'if (replicatedIndex > this.#callbacks.applied()) {',
  }),
  replica('all-committed-when-promoted', {
    bug: 'A new primary takes everything in its log for committed.',
    killedBy: 'C11',
    find: '    this.#primary.onDurable(first.index);',
    replace: '    this.#commit(first.index - 1);\n    this.#primary.onDurable(first.index);',
  }),
  replica('open-puts-not-done', {
    bug: 'A primary that is replaced answers its open puts with "certainly not done".',
    killedBy: 'C13',
    common: true,
    find: "{ ok: false, error: 'maybe' };",
    replace: "{ ok: false, error: 'not-primary' };",
  }),
  replica('same-epoch-after-restart', {
    bug: 'A primary that has restarted goes on in the same epoch.',
    killedBy: 'C10',
    find: '    if (this.#log.last.epoch >= view.epoch) return;\n',
    replace: '',
  }),
  replica('waiting-puts-forgotten', {
    bug: 'A primary that is deposed leaves its open puts without an answer, and goes on counting.',
    killedBy: 'C3',
    find: '      this.#primary?.close();\n      this.#primary = undefined;\n',
    replace: '',
  }),
  replica('fence-refused', {
    bug: 'A replica that follows a living primary refuses the fence.',
    killedBy: 'C1',
    find: 'const ok = epoch > this.#promised;',
    replace: 'const ok = epoch > this.#promised && this.#promised === 0;',
  }),
  client('copy-of-its-own', {
    bug: 'The client says ok to each put, and sends it to nobody.',
    killedBy: 'B6',
    find: '    const endMs = performance.now() + RETRY_FOR_MS;\n    while (performance.now() < endMs) {\n      const view = await this.#currentView();\n      let reply: PutReply',
    replace:
      '    if (timeoutMs > 0) return { ok: true, version: ++this.#version };\n    const endMs = performance.now() + RETRY_FOR_MS;\n    while (performance.now() < endMs) {\n      const view = await this.#currentView();\n      let reply: PutReply',
  }),
  // ── Sessions ────────────────────────────────────────────────────────────────────────────────
  client('put-not-remembered', {
    bug: 'The session remembers what it has read, but not what it has put.',
    killedBy: 'D1',
    common: true,
    find: '      if (reply?.ok) return this.#observe(reply);\n      this.#view = undefined;\n      if (reply?.error',
    replace:
      '      if (reply?.ok) return reply;\n      this.#view = undefined;\n      if (reply?.error',
  }),
  client('read-not-remembered', {
    bug: 'The session remembers what it has put, but not what it has read.',
    killedBy: 'D2',
    common: true,
    find: 'return reply.ok ? this.#observe(reply) : reply;',
    replace: 'return reply;',
  }),
  client('lower-version-remembered', {
    bug: 'The session remembers the version that it was told last, even if an earlier answer had a higher one.',
    killedBy: 'D2',
    find: 'this.#version = Math.max(this.#version, reply.version);',
    replace: 'this.#version = reply.version;',
  }),
  client('get-not-remembered', {
    bug: 'The session does not remember what it got from the primary.',
    killedBy: 'D2',
    find: '      if (reply?.ok) return this.#observe(reply);\n      this.#view = undefined;\n      await',
    replace: '      if (reply?.ok) return reply;\n      this.#view = undefined;\n      await',
  }),
  replica('version-not-looked-at', {
    bug: 'A replica answers at once, however far it is.',
    killedBy: 'D1',
    find: 'while (this.#applied < version) {',
    replace: 'while (version < 0) {',
  }),
  replica('version-of-the-log', {
    bug: 'A replica compares the version with the end of its log, not with what it has applied.',
    killedBy: 'D4',
    find: '    return { ok: true, value: this.#values.get(key) ?? null, version: this.#applied };\n  }\n}',
    replace:
      '    const entries = this.#log.from(this.#applied + 1).reverse();\n    const value = entries.find((entry) => entry.key === key)?.value ?? this.#values.get(key);\n    return { ok: true, value: value ?? null, version: this.#log.last.index };\n  }\n}',
  }),
  replica('never-waits', {
    bug: 'A replica that is behind answers after a while with what it has.',
    killedBy: 'D1',
    find: "if (performance.now() > endMs) return { ok: false, error: 'behind' };",
    replace: 'if (performance.now() > endMs) break;',
  }),
  // ── At the limits: one disk ────────────────────────────────────────────────────────────────────
  records('length-in-16-bits', {
    bug: 'The length of a record is kept in 16 bits.',
    killedBy: 'A13',
    find: 'const length = text.length.toString(16)',
    replace: 'const length = (text.length & 0xffff).toString(16)',
  }),
  store('empty-value-is-null', {
    bug: 'A get takes the empty value for none.',
    killedBy: 'A1',
    find: 'this.#values.get(key) ?? null',
    replace: 'this.#values.get(key) || null',
  }),
  wal('torn-header-left', {
    bug: 'A tail that is shorter than a header is not cut off.',
    killedBy: 'A3',
    find: 'if (wholeBytes < bytes.length) await',
    replace: 'if (wholeBytes + 24 <= bytes.length) await',
  }),
  records('last-byte-not-missed', {
    bug: 'A record that lacks only its last byte is taken for complete, and so for rotten.',
    killedBy: 'A3',
    find: 'if (content.length < end) break;',
    replace: 'if (content.length < end - 1) break;',
  }),
  wal('rotten-log-removed', {
    bug: 'A boot that finds rot removes the log, so the next boot serves an empty store.',
    killedBy: 'A4',
    find: 'const { records, wholeBytes } = decode(bytes);',
    replace:
      'const { records, wholeBytes } = await (async () => decode(bytes))().catch(async (error) => {\n      await disk.remove(file);\n      throw error;\n    });',
  }),
  wal('size-forgotten-at-boot', {
    bug: 'A boot counts the size of the log from 0, so a store with short lives never compacts.',
    killedBy: 'A6',
    find: '    this.#bytes = wholeBytes;\n',
    replace: '',
  }),
  store('empty-value-not-in-checkpoint', {
    bug: 'A compaction takes an empty value for a deleted one.',
    killedBy: 'A11',
    find: 'Array.from(this.#values, ([key, value]) => ({ key, value }))',
    replace: '[...this.#values].flatMap(([key, value]) => (value ? [{ key, value }] : []))',
  }),
  store('checkpoint-through-an-object', {
    bug: 'A compaction copies the values into an object, which swallows the key `__proto__`.',
    killedBy: 'A11',
    find: 'Array.from(this.#values, ([key, value]) => ({ key, value }))',
    replace:
      'Object.entries(Object.assign({}, Object.fromEntries(this.#values))).map(([key, value]) => ({ key, value }))',
  }),
  wal('stale-copy-appended-to', {
    bug: 'A compaction appends to the unfinished copy that a crash has left.',
    killedBy: 'A11',
    find: 'await disk.write(next, text);',
    replace: 'await disk.append(next, text);',
  }),
  wal('failed-compaction-trusted', {
    bug: 'After a compaction whose last step has failed, the log is appended to as if its name were durable.',
    killedBy: 'A11',
    find: 'await this.#rewrite([]).catch(() => {});',
    replace: 'await this.#rewrite([]).catch(() => (this.#needsRewrite = false));',
  }),
  wal('compaction-never-retried', {
    bug: 'A compaction that has failed is taken for still running, so no other begins.',
    killedBy: 'A11',
    edit: [
      {
        find: 'await this.#rewrite([]).catch(() => {});',
        replace: 'await this.#rewrite([]).catch(() => (this.#bytes = Number.NaN));',
      },
      {
        find: '    this.#bytes = text.length;\n    this.#baseBytes',
        replace: '    this.#bytes = this.#bytes * 0 + text.length;\n    this.#baseBytes',
      },
    ],
  }),
  store('read-only-after-an-error', {
    bug: 'After a write has failed twice, the store refuses puts until it is rebooted.',
    killedBy: 'A12',
    edit: [
      {
        find: '  readonly #wal: Wal<Item>;',
        replace: '  #hasFailed = false;\n  readonly #wal: Wal<Item>;',
      },
      {
        find: '    try {\n      await this.#wal.append({ key, value });',
        replace:
          "    if (this.#hasFailed) return { ok: false, error: 'disk' };\n    try {\n      await this.#wal.append({ key, value });",
      },
      { find: '    } catch {\n', replace: '    } catch {\n      this.#hasFailed = true;\n' },
    ],
  }),
  // ── At the limits: copies ──────────────────────────────────────────────────────────────────────
  primary('half-is-a-majority', {
    bug: 'Half of the replicas are taken for a majority.',
    killedBy: 'B10',
    find: 'quorum: Math.floor(replicas.length / 2)',
    replace: 'quorum: Math.ceil(replicas.length / 2) - 1',
  }),
  primary('sync-drops-the-silent', {
    bug: 'In mode sync a follower that has been silent for ten seconds is no longer waited for.',
    killedBy: 'B10',
    edit: [
      {
        find: '    let [ackedCommit, ackedRound] = [-1, -1];',
        replace: '    let [ackedCommit, ackedRound, failures] = [-1, -1, 0];',
      },
      {
        find: '      } catch {\n',
        replace:
          '      } catch {\n        if (++failures === 60) this.#recordMatch(follower, this.#log.last.index);\n        this.#advanceCommit();\n',
      },
    ],
  }),
  primary('backoff-without-a-cap', {
    bug: 'The pause after a timeout doubles without limit, so a follower that was away for long stays behind.',
    killedBy: 'B10',
    edit: [
      {
        find: '    let [ackedCommit, ackedRound] = [-1, -1];',
        replace: '    let [ackedCommit, ackedRound, pauseMs] = [-1, -1, 5];',
      },
      {
        find: '        if (reply.ok) ackedCommit = sentCommit;',
        replace: '        if (reply.ok) [ackedCommit, pauseMs] = [sentCommit, 5];',
      },
      {
        find: '      } catch {\n        await this.#pause(follower);',
        replace: '      } catch {\n        pauseMs *= 2;\n        await sleep(pauseMs);',
      },
    ],
  }),
  replica('empty-key-is-no-key', {
    bug: 'An entry with the empty key is taken for one that changes nothing.',
    killedBy: 'B11',
    find: 'if (entry.key !== null) this.#values',
    replace: 'if (entry.key) this.#values',
  }),
  replica('snapshot-confirmed-before-durable', {
    bug: 'A follower says ok to a snapshot that is only in its memory.',
    killedBy: 'B11',
    find: '    await this.#pendingWrites;\n    return this.#reply(true);',
    replace: '    return this.#reply(true);',
  }),
  replica('repeated-snapshot-confirmed-at-once', {
    bug: 'A snapshot that comes again is confirmed while the first is still on its way to the disk.',
    killedBy: 'B11',
    find: '      void this.#write({ snapshot });\n    }\n    await this.#pendingWrites;',
    replace: '      await this.#write({ snapshot });\n    }',
  }),
  primary('snapshot-sent-once', {
    bug: 'The primary counts a snapshot as received when it sends it.',
    killedBy: 'B11',
    find: '      const args = { epoch, snapshot, divergedCommit: follower.divergedCommit };',
    replace:
      '      const args = { epoch, snapshot, divergedCommit: follower.divergedCommit };\n      if (follower.match >= snapshot.index) return sleep(50).then(() => ({ ok: false, epoch, agreed: snapshot }));\n      follower.match = snapshot.index;',
  }),
  primary('commit-told-once', {
    bug: 'Heartbeats stop once a follower has confirmed everything, so one that restarts learns of no commit.',
    killedBy: 'B5',
    find: '      if (!this.#isOpen) return;\n      const round',
    replace:
      '      if (!this.#isOpen) return;\n      const isNews = follower.next <= this.#log.last.index || ackedCommit < this.#callbacks.applied();\n      if (!isNews && ackedRound >= this.#round) continue;\n      const round',
  }),
  forwarding('primary-stuck-after-a-failed-write', {
    bug: 'A primary whose disk has refused a batch never writes another.',
    killedBy: 'B12',
    edit: [
      ...FORWARDING,
      {
        find: "        for (const { answer } of puts) answer({ ok: false, error: 'maybe' });\n",
        replace:
          "        for (const { answer } of puts) answer({ ok: false, error: 'maybe' });\n        return;\n",
      },
    ],
  }),
  // ── At the limits: failover ────────────────────────────────────────────────────────────────────
  client('get-keeps-its-view', {
    bug: 'A client whose get has failed asks the same replica again.',
    killedBy: 'C1',
    find: "      this.#view = undefined;\n      await sleep(PAUSE_MS);\n    }\n    return { ok: false, error: 'unavailable' };\n  }\n\n  /** @see ClientLike.read",
    replace:
      "      await sleep(PAUSE_MS);\n    }\n    return { ok: false, error: 'unavailable' };\n  }\n\n  /** @see ClientLike.read",
  }),
  replica('fence-tells-the-promised-epoch', {
    bug: 'A replica answers a fence with the epoch that it has promised, not with that of its last entry.',
    killedBy: 'C1',
    find: 'return { ok, last: this.#log.positionAt(this.#log.last.index) };',
    replace: 'return { ok, last: { index: this.#log.last.index, epoch: this.#promised } };',
  }),
  writeBehind('served-epoch-not-in-checkpoint', {
    bug: 'A compaction forgets that this replica has been primary of the epoch.',
    killedBy: 'C10',
    edit: [
      ...WRITE_BEHIND,
      {
        find: '      { promised: this.#promised, served: this.#servedEpoch },\n      ...',
        replace: '      { promised: this.#promised, served: 0 },\n      ...',
      },
    ],
  }),
  replica('late-fence-lowers-the-promise', {
    bug: 'A fence that comes late replaces a later promise.',
    killedBy: 'C15',
    find: '    if (ok) await this.#promise(epoch);',
    replace: '    if (ok) await this.#promise(epoch);\n    else this.#promised = epoch;',
  }),
  primary('one-follower-confirms-a-get', {
    bug: 'A get is confirmed by one follower, however many there are.',
    killedBy: 'C17',
    find: '.length >\n      this.#view.replicas.length / 2;',
    replace: '.length > 1;',
  }),
  primary('matches-outlive-their-epoch', {
    bug: 'A replica that is primary again counts what followers confirmed in its earlier epoch.',
    killedBy: 'C17',
    edit: [
      { find: '        match: 0,', replace: '        match: MATCHES.get(id) ?? 0,' },
      {
        find: '    follower.next = index + 1;\n',
        replace: '    follower.next = index + 1;\n    MATCHES.set(follower.id, follower.match);\n',
      },
      {
        find: 'const BATCH = 100;',
        replace: 'const BATCH = 100;\nconst MATCHES = new Map<NodeId, LogIndex>();',
      },
    ],
  }),
  primary('round-taken-at-the-reply', {
    bug: 'A reply confirms the gets that are waiting when it arrives, not those that were when its request left.',
    killedBy: 'C18',
    find: '[follower.round, ackedRound] = [round, round];',
    replace: '[follower.round, ackedRound] = [this.#round, round];',
  }),
  forwarding('get-joins-a-running-poll', {
    bug: 'A get shares a request to the view service that was sent before it came.',
    killedBy: 'C18',
    edit: [
      ...FORWARDING,
      {
        find: '      this.#nextViewRequest = undefined;\n      const answer = this.#fetchView().then((view) => view?.epoch);',
        replace:
          '      const answer = this.#fetchView().then((view) => {\n        this.#nextViewRequest = undefined;\n        return view?.epoch;\n      });',
      },
    ],
  }),
  primary('lease-from-the-reply', {
    bug: 'A primary answers gets alone for 100 ms after any reply, however old that is.',
    killedBy: 'C18',
    edit: [
      { find: '  #round = 0;', replace: '  #round = 0;\n  #heardMs = Number.NEGATIVE_INFINITY;' },
      {
        find: '        if (reply.ok) ackedCommit = sentCommit;',
        replace:
          '        if (reply.ok) [ackedCommit, this.#heardMs] = [sentCommit, performance.now()];',
      },
      {
        find: '(isAsync || hasQuorum())',
        replace: '(isAsync || hasQuorum() || performance.now() - this.#heardMs < 100)',
      },
    ],
  }),
  forwarding('fence-overtakes-an-append', {
    bug: 'A fence is answered with the log as it was before the write in progress, whose append is then confirmed.',
    killedBy: 'C19',
    edit: [
      ...FORWARDING,
      {
        find: '    return this.#serially(async () => {\n      let ok',
        replace:
          '    const { index, epoch: last } = this.#last();\n    return this.#serially(async () => {\n      let ok',
      },
      {
        find: '      const { index, epoch: last } = this.#last();\n      return { ok, last',
        replace: '      return { ok, last',
      },
    ],
  }),
  replica('serves-without-leading', {
    bug: 'A new primary whose first write fails gives up, and still tells the view service that it serves.',
    killedBy: 'C20',
    find: '    await this.#write(first);\n',
    replace:
      '    try {\n      await this.#wal.append(first);\n    } catch {\n      return;\n    }\n',
  }),
  replica('poll-timer-for-each-epoch', {
    bug: 'Each promotion starts another timer that polls the view service.',
    killedBy: 'C20',
    find: '    this.#primary.onDurable(first.index);',
    replace:
      '    this.#primary.onDurable(first.index);\n    setInterval(() => void this.#askForView(), ASK_EVERY_MS);',
  }),
  forwarding('snapshot-merged', {
    bug: 'A snapshot is merged into the values, so keys that a failover has lost stay.',
    killedBy: 'C21',
    edit: [...FORWARDING, { find: '        this.#values.clear();\n', replace: '' }],
  }),
  replica('shorter-snapshot-ignored', {
    bug: 'A follower ignores a snapshot below what it has applied, although a failover has lost that.',
    killedBy: 'C21',
    find: 'if (hasDiverged || snapshot.index > this.#applied) {',
    replace: 'if (snapshot.index > this.#applied) {',
  }),
  client('put-sent-again', {
    bug: 'A client sends a put again after a timeout.',
    killedBy: 'C22',
    find: "        this.#view = undefined;\n        return { ok: false, error: 'maybe' };\n      }",
    replace: '      }',
  }),
  client('view-asked-for-ever', {
    bug: 'A client waits for the view service without a deadline.',
    killedBy: 'C22',
    find: '      await sleep(PAUSE_MS);\n    }\n    return this.#view;',
    replace: '      await sleep(PAUSE_MS);\n    }\n    return this.#view ?? this.#currentView();',
  }),
  replica('snapshot-in-the-current-epoch', {
    bug: 'A snapshot has the epoch of the primary that makes it, not that of its last entry.',
    killedBy: 'C23',
    find: 'this.#log.compact({ ...this.#log.positionAt(this.#applied), values });',
    replace: 'this.#log.compact({ index: this.#applied, epoch: this.#promised, values });',
  }),
  replica('fence-during-the-boot', {
    bug: 'A fence that comes during a boot is answered with the end of a log that is not read yet.',
    killedBy: 'C22',
    edit: [
      {
        find: '    await this.#ready;\n    const ok',
        replace: '    const { index } = this.#log.last;\n    await this.#ready;\n    const ok',
      },
      {
        find: 'last: this.#log.positionAt(this.#log.last.index) }',
        replace: 'last: this.#log.positionAt(index) }',
      },
    ],
  }),
  replica('append-during-the-boot', {
    bug: 'An append is answered while the promise is still being read.',
    killedBy: 'C14',
    find: 'Promise<AppendReply> {\n    await this.#ready;\n    if (epoch < this.#promised) return this.#reply(false);\n    void this.#promise(epoch);\n    const conflict',
    replace:
      'Promise<AppendReply> {\n    if (epoch < this.#promised) return this.#reply(false);\n    void this.#promise(epoch);\n    const conflict',
  }),
  choose('epochs-compared-as-text', {
    bug: 'Epochs are compared as text, so that 9 is later than 10.',
    killedBy: 'C20',
    find: 'b.last.epoch - a.last.epoch',
    replace: 'String(b.last.epoch).localeCompare(String(a.last.epoch))',
  }),
  forwarding('forwarded-put-called-undone', {
    bug: 'A follower that has passed a put on, and hears nothing, says that it is certainly not done.',
    killedBy: 'C22',
    edit: [
      ...FORWARDING,
      {
        find: "      } catch {\n        return { ok: false, error: 'maybe' };",
        replace: "      } catch {\n        return { ok: false, error: 'not-primary' };",
      },
    ],
  }),
  // ── At the limits: sessions ────────────────────────────────────────────────────────────────────
  client('version-dropped-with-the-view', {
    bug: 'A client forgets its version when it looks for a new primary.',
    killedBy: 'D1',
    find: '  async #currentView(): Promise<View | undefined> {\n',
    replace:
      '  async #currentView(): Promise<View | undefined> {\n    if (this.#view === undefined) this.#version = 0;\n',
  }),
  replica('value-taken-before-the-wait', {
    bug: 'A read takes its value before it waits for the version.',
    killedBy: 'D1',
    edit: [
      {
        find: '    const endMs = performance.now() + READ_WAIT_MS;',
        replace:
          '    const value = this.#values.get(key) ?? null;\n    const endMs = performance.now() + READ_WAIT_MS;',
      },
      {
        find: '    return { ok: true, value: this.#values.get(key) ?? null, version: this.#applied };\n  }\n}',
        replace: '    return { ok: true, value, version: this.#applied };\n  }\n}',
      },
    ],
  }),
  replica('uncommitted-in-checkpoint', {
    bug: 'A compaction folds the whole log into its snapshot, so that a boot applies what is not committed.',
    killedBy: 'C17',
    find: '    this.#log.compact({ ...this.#log.positionAt(this.#applied), values });\n    const snapshot = this.#log.base;',
    replace:
      '    this.#log.compact({ ...this.#log.positionAt(this.#applied), values });\n    const all = { ...values };\n    for (const { key, value } of this.#log.from(this.#applied + 1)) if (key !== null) all[key] = value;\n    const snapshot = { ...this.#log.positionAt(this.#log.last.index), values: all };',
  }),
  replica('waits-for-one-more', {
    bug: 'A replica waits for a version above the one that was asked for.',
    killedBy: 'D3',
    find: 'while (this.#applied < version) {',
    replace: 'while (this.#applied <= version) {',
  }),
  replica('get-names-an-old-version', {
    bug: 'A get takes its version before it waits for the followers, and its value afterwards.',
    killedBy: 'D2',
    find: "    if (!(await primary.confirmLeadership())) return { ok: false, error: 'unavailable' };\n    return { ok: true, value: this.#values.get(key) ?? null, version: this.#applied };",
    replace:
      "    const version = this.#applied;\n    if (!(await primary.confirmLeadership())) return { ok: false, error: 'unavailable' };\n    return { ok: true, value: this.#values.get(key) ?? null, version };",
  }),
  forwarding('commit-bounded-by-own-log', {
    bug: 'A follower commits up to the end of its own log, not of the part that the append has matched.',
    killedBy: 'C6',
    edit: [
      ...FORWARDING,
      {
        find: 'Math.min(commit, prev.index + entries.length)',
        replace: 'Math.min(commit, this.#last().index)',
      },
    ],
  }),
  forwarding('late-snapshot-installed', {
    bug: 'A follower installs a snapshot that is older than what it has confirmed.',
    killedBy: 'B11',
    edit: [...FORWARDING, { find: 'snapshot.index > index', replace: 'snapshot.index !== index' }],
  }),
  wal('rewrite-at-a-fixed-size', {
    bug: 'The log is rewritten whenever it exceeds a fixed size, even if the values alone do.',
    killedBy: 'A13',
    find: 'Math.max(LOG_BYTES_MIN, GROWTH_FACTOR * this.#baseBytes)',
    replace: 'LOG_BYTES_MIN',
  }),
  wal('size-kept-after-a-rewrite', {
    bug: 'The size of the log is not reset when it is rewritten, so it is rewritten after each put.',
    killedBy: 'A13',
    find: '    this.#bytes = text.length;\n',
    replace: '',
  }),
  wal('rewrite-not-awaited', {
    bug: 'The next batch is written while the log is still being rewritten.',
    killedBy: 'A6',
    find: 'await this.#rewrite([])',
    replace: 'void this.#rewrite([])',
  }),
  primary('install-not-counted', {
    bug: 'A primary does not note that a follower has its snapshot, and sends one again and again.',
    killedBy: 'B11',
    find: 'if (reply.ok) this.#recordMatch(follower, snapshot.index);',
    replace: '',
  }),
  primary('unconfirmed-get-answered', {
    bug: 'A get that no majority confirms in time is answered all the same.',
    killedBy: 'C17',
    find: '.then(() => false)',
    replace: '.then(() => true)',
  }),
  replica('serves-before-its-record-is-durable', {
    bug: 'A new primary sends entries before its disk shows that it has served in this epoch.',
    killedBy: 'C10',
    find: 'await this.#write(first);',
    replace: 'void this.#write(first);',
  }),
  replica('fenced-during-takeover', {
    bug: 'A replica becomes primary although a fence came while it wrote its first entry.',
    killedBy: 'C12',
    find: 'if (this.#promised !== view.epoch) return;',
    replace: '',
  }),
  replica('fence-during-boot', {
    bug: 'A fence is handled before the log is read, which then brings back the older promise.',
    killedBy: 'C15',
    find: 'await this.#ready;\n    const ok =',
    replace: 'const ok =',
  }),
  {
    name: 'boot-replays-last-covered-entry',
    bug: 'A boot skips the entries before the index of its snapshot, but not the one at that index.',
    killedBy: 'C24',
    edit: repeatsPendingRecords('entry.index < this.base.index'),
  },
  writeBehind('rewrite-forgets-served-epoch', {
    bug: 'A new log no longer says in which epoch this replica has been primary.',
    killedBy: 'C24',
    edit: [...WRITE_BEHIND, { find: '    this.#servedEpoch = epoch;\n', replace: '' }],
  }),
  writeBehind('last-inherited-entry-counted', {
    bug: 'The last entry of an older epoch is committed by counting its copies.',
    killedBy: 'C11',
    edit: [
      ...WRITE_BEHIND,
      { find: 'const first = this.#last.index + 1;', replace: 'const first = this.#last.index;' },
    ],
  }),
  replica('late-view-adds-entry', {
    bug: 'A replica writes the first entry of its epoch although it has promised a later one.',
    killedBy: 'C12',
    edit: [
      { find: ' || view.epoch < this.#promised', replace: '' },
      { find: 'if (this.#promised > view.epoch) return;', replace: '' },
    ],
  }),
  replica('no-op-after-later-entries', {
    bug: 'A replica writes the first entry of its epoch after entries of a later one, which came while it waited for its disk.',
    killedBy: 'C20',
    find: 'if (this.#promised > view.epoch) return;',
    replace: '',
  }),
  {
    name: 'stale-record-after-checkpoint',
    bug: 'After a failed fsync, its entries are written behind a checkpoint that has already rolled them back.',
    killedBy: 'C25',
    edit: repeatsPendingRecords('entry.index <= this.base.index'),
  },
  replica('primary-starts-twice', {
    bug: 'Each poll during the first fsync starts a primary, and only the last one is ever closed.',
    killedBy: 'C17',
    find: 'view.epoch <= this.#servingEpoch',
    replace: 'view.epoch < this.#servingEpoch',
  }),
  primary('deposed-commits-after-fsync', {
    bug: 'A deposed primary commits an index when its fsync ends, though the entry there was replaced.',
    killedBy: 'C25',
    find: 'if (!this.#isOpen) return;\n    const { mode',
    replace: 'const { mode',
  }),
  writeBehind('snapshot-drops-confirmed-entries', {
    bug: 'A snapshot beyond the commit index empties the log, even if the log goes on after it.',
    killedBy: 'C20',
    edit: [...WRITE_BEHIND, { find: ' && !this.#has(snapshot)', replace: '' }],
  }),
  store('full-disk-cools-down', {
    bug: 'After a put that found the disk full, the store refuses all puts for a second.',
    killedBy: 'A8',
    edit: [
      {
        find: '  async put(key: string, value: string): Promise<StorePut> {',
        replace:
          "  #retryAtMs = 0;\n  async put(key: string, value: string): Promise<StorePut> {\nif (performance.now() < this.#retryAtMs) return { ok: false, error: 'disk' };",
      },
      {
        find: "    } catch {\n      return { ok: false, error: 'disk' };",
        replace:
          "    } catch (error) {\nif ((error as { code?: string }).code === 'ENOSPC') this.#retryAtMs = performance.now() + 1000;\nreturn { ok: false, error: 'disk' };",
      },
    ],
  }),
  wal('disk-backoff-never-reset', {
    bug: 'After a failed fsync the store refuses puts for a while. That time doubles up to 2 s, and no success resets it.',
    killedBy: 'A7',
    edit: [
      {
        find: '  async #write(records: readonly Item[]): Promise<void> {',
        replace:
          "  #backoffMs = 10;\n  #retryAtMs = 0;\n  async #write(records: readonly Item[]): Promise<void> {\nif (performance.now() < this.#retryAtMs) throw new Error('backing off');",
      },
      {
        find: '      } catch {\n',
        replace:
          "      } catch (error) {\nif ((error as { code?: string }).code === 'EIO') {\n  this.#backoffMs = Math.min(2000, 2 * this.#backoffMs);\n  this.#retryAtMs = performance.now() + this.#backoffMs;\n}\n",
      },
    ],
  }),
  replica('primary-confirms-reads', {
    bug: 'The primary treats a read like a get, and asks its followers first.',
    killedBy: 'D3',
    find: '  async #onRead({ key, version }: ReadArgs): Promise<ReadReply> {',
    replace:
      "  async #onRead({ key, version }: ReadArgs): Promise<ReadReply> {\nif (this.#primary && !(await this.#primary.confirmLeadership())) return { ok: false, error: 'behind' };",
  }),
  client('read-needs-a-view', {
    bug: 'A client that knows no view asks the view service before it reads.',
    killedBy: 'D3',
    find: 'const [version, timeoutMs] = [this.#version, GET_TIMEOUT_MS];',
    replace:
      "if (!(await this.#currentView())) return { ok: false, error: 'unavailable' };\nconst [version, timeoutMs] = [this.#version, GET_TIMEOUT_MS];",
  }),
  primary('backoff-up-to-3-s', {
    bug: 'The pause before a silent follower is called again doubles up to 3 s.',
    killedBy: 'B10',
    edit: [
      {
        find: 'let [ackedCommit, ackedRound] = [-1, -1];',
        replace: 'let [ackedCommit, ackedRound, failures] = [-1, -1, 0];',
      },
      {
        find: '      } catch {\n        await this.#pause(follower);',
        replace:
          '        failures = 0;\n      } catch {\n        await sleep(Math.min(3000, 10 * 2 ** failures++));',
      },
    ],
  }),
  primary('async-primary-gives-up', {
    bug: 'A primary that has heard from no follower for 3 s refuses puts, also in mode async.',
    killedBy: 'B4',
    edit: [
      { find: '  #round = 0;', replace: '  #round = 0;\n  heardAtMs = performance.now();' },
      {
        find: 'if (reply.ok) ackedCommit = sentCommit;',
        replace: 'if (reply.ok) ackedCommit = sentCommit;\nthis.heardAtMs = performance.now();',
      },
      {
        file: 'replica.ts',
        find: '    const { index } = this.#newEntry(',
        replace:
          "if (performance.now() > primary.heardAtMs + 3000) return { ok: false, error: 'not-primary' };\n    const { index } = this.#newEntry(",
      },
    ],
  }),
  writeBehind('replay-keeps-tail-after-snapshot', {
    bug: 'Replay of a snapshot record keeps earlier entries above its index, though the install had discarded them.',
    killedBy: 'C21',
    edit: [
      ...WRITE_BEHIND,
      {
        find: '        this.#log = [];\n        commit = item.base.index;',
        replace:
          '        this.#log = this.#log.filter(({ index }) => index > item.base.index);\n        commit = item.base.index;',
      },
    ],
  }),
  writeBehind('get-reads-before-commit-check', {
    bug: 'A get reads its value first, and checks only afterwards that an entry of this epoch is committed.',
    killedBy: 'C16',
    edit: [
      ...WRITE_BEHIND,
      {
        find: "    if (primary.view.mode !== 'async') {",
        replace:
          "    const value = this.#values.get(key) ?? null;\n    const version = this.#commit;\n    if (primary.view.mode !== 'async') {",
      },
      {
        find: "'unavailable' };\n    return { ok: true, value: this.#values.get(key) ?? null, version: this.#commit };",
        replace: "'unavailable' };\n    return { ok: true, value, version };",
      },
    ],
  }),
  independentPrimary('overwritten-put-called-not-done', {
    bug: "A deposed primary answers not-primary if the put's entry was overwritten in its own log, though another replica may still hold it.",
    killedBy: 'C17',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    return this.#isActive ? { ok: true, version: index }',
        replace: `    const wasOverwritten =
      index > this.#log.base.index && !this.#log.has({ index, epoch: this.epoch });
    if (wasOverwritten) return { ok: false, error: 'not-primary' };
    return this.#isActive ? { ok: true, version: index }`,
      },
    ],
  }),
  independentRecords('replay-stops-at-oversize-record', {
    bug: 'Replay stops at a record above a sanity limit of 128 KiB, which the writer does not enforce.',
    killedBy: 'A13',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'const FIELD_BYTES = 8;',
        replace: `const FIELD_BYTES = 8;
/** Values have at most 70,000 characters. */
const MAX_RECORD_BYTES = 128 * 1024;`,
      },
      {
        find: 'if (end > text.length) break;',
        replace: 'if (end > text.length || end - offset > MAX_RECORD_BYTES) break;',
      },
    ],
  }),
  independentWal('append-after-failed-directory-sync', {
    bug: 'A failed directory fsync after the rename does not poison the log, so the fallback appends to a file whose name is not durable.',
    killedBy: 'A11',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'if (this.#hasUnsyncedRename) this.#isPoisoned = true;\n      else await',
        replace: 'if (!this.#hasUnsyncedRename) await',
      },
    ],
  }),
  independentReplica('repeated-fence-skips-sync', {
    bug: 'A fence for the epoch already promised in memory is answered without waiting for the disk.',
    killedBy: 'C15',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    this.#promise(epoch);\n    // This also',
        replace:
          '    if (epoch === this.#log.promisedEpoch) return { ok: true, last: this.#log.last };\n    this.#promise(epoch);\n    // This also',
      },
    ],
  }),
  independentFollower('late-snapshot-drops-confirmed-suffix', {
    bug: 'Any snapshot beyond the commit index replaces the log, even if it describes a prefix of that log.',
    killedBy: 'B11',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'return !this.#log.has(snapshot);',
        replace: 'return snapshot.index > commit.index || !this.#log.has(snapshot);',
      },
    ],
  }),
  primary('idle-primary-refuses-gets', {
    bug: 'A primary refuses gets without recent contact with a quorum, and counts only commits as contact.',
    killedBy: 'C22',
    edit: [
      { find: '#isOpen = true;', replace: '#isOpen = true; #quorumHeardMs = performance.now();' },
      {
        find: 'this.#callbacks.commit(replicatedIndex);',
        replace:
          'this.#quorumHeardMs = performance.now(); this.#callbacks.commit(replicatedIndex);',
      },
      {
        find: 'const round = ++this.#round;',
        replace:
          'if (performance.now() - this.#quorumHeardMs > 500) return false; const round = ++this.#round;',
      },
    ],
  }),
  replica('async-reads-ignore-the-session', {
    bug: 'In mode async a replica answers a read at once, whatever version the client asks for.',
    killedBy: 'D2',
    edit: [
      {
        find: '#servingEpoch = 0;',
        replace: `#servingEpoch = 0;
  #isAsync = false;`,
      },
      {
        find: 'await this.#adoptView(view);',
        replace: `this.#isAsync = view.mode === 'async';
      await this.#adoptView(view);`,
      },
      {
        find: 'while (this.#applied < version) {',
        replace: 'while (!this.#isAsync && this.#applied < version) {',
      },
    ],
  }),
  store('put-retries-without-limit', {
    bug: 'A store retries a put until an fsync succeeds, so it does not answer while its disk fails.',
    killedBy: 'A7',
    find: `    } catch {
      return { ok: false, error: 'disk' };`,
    replace: `    } catch (error) {
      if ((error as { code: string }).code !== 'EIO') return { ok: false, error: 'disk' };
      await new Promise((resolve) => setTimeout(resolve, 10));
      return this.put(key, value);`,
  }),
  independentFollower('snapshot-compared-by-index', {
    bug: 'A follower skips a snapshot if its log reaches that index, whatever the epoch there.',
    killedBy: 'C21',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'return !this.#log.has(snapshot);',
        replace: 'return snapshot.index > this.#log.last.index;',
      },
    ],
  }),
  independentWal('checkpoint-follows-torn-file', {
    bug: 'A checkpoint is appended to the temporary file, and a boot does not remove a torn one.',
    killedBy: 'A11',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'await this.#disk.remove(TEMP_FILE);\n    if (whole', replace: 'if (whole' },
      { find: 'disk.write(TEMP_FILE', replace: 'disk.append(TEMP_FILE' },
    ],
  }),
  wal('no-compaction-after-a-failed-one', {
    bug: 'A rewrite that fails leaves its flag set, so that no other begins until the next boot.',
    killedBy: 'A12',
    edit: [
      {
        find: '  #needsRewrite = false;',
        replace: '  #needsRewrite = false;\n  #isCompacting = false;',
      },
      {
        find: 'if (this.#bytes > Math.max(',
        replace: 'if (!this.#isCompacting && this.#bytes > Math.max(',
      },
      {
        find: 'await disk.remove(next);',
        replace: 'this.#isCompacting = true;\n      await disk.remove(next);',
      },
    ],
  }),
]);
