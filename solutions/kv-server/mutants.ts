/**
 * Bugs that people write around timeouts, retries, locks and leases, planted in the solution. Each
 * must be killed by the scenario it names.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];

const server = mutantsIn('server.ts');
const client = mutantsIn('client.ts');
const lock = mutantsIn('lock.ts');
const lease = mutantsIn('lease.ts');
const storage = mutantsIn('storage.ts');
const independentLease = mutantsIn('alternatives/independent/lease.ts');
const independentClient = mutantsIn('alternatives/independent/client.ts');
const independentLock = mutantsIn('alternatives/independent/lock.ts');

export default defineMutants([
  // ── The server ──────────────────────────────────────────────────────────────────────────────
  server('version-not-compared', {
    bug: 'A put overwrites whatever is there.',
    killedBy: 'A1',
    find: "if (entry !== undefined && entry.version !== version) return { ok: false, error: 'version' };",
    replace: '',
  }),
  server('version-not-counted', {
    bug: 'A put stores the version it was given.',
    killedBy: 'A1',
    find: 'this.#entries.set(key, { value, version: version + 1 });',
    replace: 'this.#entries.set(key, { value, version });',
  }),
  server('missing-key-created', {
    bug: 'A put at any version creates a key that was never written.',
    killedBy: 'A1',
    find: "if (entry === undefined && version > 0) return { ok: false, error: 'no-key' };",
    replace: '',
  }),
  server('older-versions-only', {
    bug: 'A put is refused only if it is older, so one that names a future version happens.',
    killedBy: 'A1',
    find: 'entry.version !== version',
    replace: 'entry.version > version',
  }),
  server('keys-that-are-expected', {
    bug: 'The server keeps the keys that it expects, and forgets all others.',
    killedBy: 'A1',
    find: 'this.#entries.set(key, { value, version: version + 1 });',
    replace:
      'if (/^(a|b|k[0-9]|c[0-9]+|the-lock|the-lease)$/.test(key)) {\n      this.#entries.set(key, { value, version: version + 1 });\n    }',
  }),
  server('await-between-compare-and-write', {
    bug: 'The server compares the version, awaits something, and writes: two puts pass the comparison.',
    killedBy: 'A2',
    common: true,
    edit: [
      {
        find: 'import type { GetArgs',
        replace: "import { sleep } from 'faultlab/node';\nimport type { GetArgs",
      },
      {
        find: '#put({ key, value, version }: PutArgs): PutReply {',
        replace: 'async #put({ key, value, version }: PutArgs): Promise<PutReply> {',
      },
      { find: 'this.#entries.set(key,', replace: 'await sleep(2);\n    this.#entries.set(key,' },
    ],
  }),
  server('keys-of-an-object', {
    bug: 'The entries are kept in a plain object, which has a "constructor" before anybody puts one.',
    killedBy: 'A1',
    edit: [
      {
        find: 'readonly #entries = new Map<string, Entry>();',
        replace: 'readonly #entries: Record<string, Entry> = {};',
      },
      {
        find: 'const entry = this.#entries.get(key);\n    return',
        replace: 'const entry = this.#entries[key];\n    return',
      },
      {
        find: 'const entry = this.#entries.get(key);\n    if',
        replace: 'const entry = this.#entries[key];\n    if',
      },
      {
        find: 'this.#entries.set(key, { value, version: version + 1 });',
        replace: 'this.#entries[key] = { value, version: version + 1 };',
      },
    ],
  }),
  // ── The client ──────────────────────────────────────────────────────────────────────────────
  client('lost-reply-is-failure', {
    bug: 'After a second attempt "version" is passed on as if it answered the first.',
    killedBy: 'B2',
    common: true,
    isExample: true,
    find: "return reply.ok || attempts === 1 ? reply : { ok: false, error: 'maybe' };",
    replace: 'void attempts;\n    return reply;',
  }),
  client('every-failure-is-maybe', {
    bug: 'Every put that did not succeed is answered with maybe.',
    killedBy: 'B3',
    find: "return reply.ok || attempts === 1 ? reply : { ok: false, error: 'maybe' };",
    replace: "return reply.ok || attempts === 0 ? reply : { ok: false, error: 'maybe' };",
  }),
  client('every-retry-is-maybe', {
    bug: 'After a second attempt every answer is maybe, even success.',
    killedBy: 'B3',
    find: 'return reply.ok || attempts === 1 ?',
    replace: 'return attempts === 1 ?',
  }),
  client('timeout-rejects', {
    bug: 'A timeout is passed on to the caller as an exception.',
    killedBy: 'B1',
    find: '} catch {',
    replace: '} catch (error) {\n        if (attempts > 0) throw error;',
  }),
  client('gives-up', {
    bug: 'After four attempts the client stops trying, and never answers.',
    killedBy: 'B11',
    find: '      } catch {',
    replace: '      } catch {\n        if (attempts === 4) await new Promise(() => {});',
  }),
  client('impatient-client', {
    bug: 'The client waits only briefly for the reply, and as briefly before it tries again.',
    killedBy: 'B11',
    common: true,
    edit: [
      { find: 'TIMEOUT_MS_MIN = 150', replace: 'TIMEOUT_MS_MIN = 30' },
      { find: 'TIMEOUT_MS_MAX = 1500', replace: 'TIMEOUT_MS_MAX = 30' },
      { find: 'BACKOFF_MS_MAX = 500', replace: 'BACKOFF_MS_MAX = 20' },
    ],
  }),
  client('no-key-is-definite', {
    bug: 'After a second attempt "no-key" is passed on, although the first may still arrive.',
    killedBy: 'B4',
    find: 'return reply.ok || attempts === 1 ?',
    replace: "return reply.ok || attempts === 1 || reply.error === 'no-key' ?",
  }),
  client('timeout-never-grows', {
    bug: 'Each attempt waits as briefly as the first, so a slow network is never heard.',
    killedBy: 'B7',
    common: true,
    find: 'const TIMEOUT_MS_MAX = 1500;',
    replace: 'const TIMEOUT_MS_MAX = TIMEOUT_MS_MIN;',
  }),
  client('pause-without-limit', {
    bug: 'The pause between attempts grows without limit, so the server is not found again.',
    killedBy: 'B11',
    find: 'backoffMs = Math.min(2 * backoffMs, BACKOFF_MS_MAX);',
    replace: 'backoffMs = Math.min(5 * backoffMs, 50 * BACKOFF_MS_MAX);',
  }),
  client('retries-at-the-new-version', {
    bug: 'A put that meets another version fetches it and tries again there.',
    killedBy: 'A2',
    common: true,
    find: "return reply.ok || attempts === 1 ? reply : { ok: false, error: 'maybe' };",
    replace:
      "if (!reply.ok && reply.error === 'version') {\n      const now = await this.get(key);\n      return this.put(key, value, now.ok ? now.version : 0);\n    }\n    return reply.ok || attempts === 1 ? reply : { ok: false, error: 'maybe' };",
  }),
  client('timeout-is-no-key', {
    bug: 'A get that hears nothing says that the key was never written.',
    killedBy: 'B1',
    common: true,
    find: "const { reply } = await this.#retry((timeoutMs) => {\n      return this.#node.call(SERVER, 'get', { key }, { timeoutMs });\n    });\n    return reply;",
    replace:
      "try {\n      return await this.#node.call(SERVER, 'get', { key }, { timeoutMs: 150 });\n    } catch {\n      return { ok: false, error: 'no-key' };\n    }",
  }),
  client('copy-of-its-own', {
    bug: 'Each client has a copy of its own, and asks nobody.',
    killedBy: 'A1',
    edit: [
      {
        find: '  readonly #node: KvContext;\n',
        replace:
          '  readonly #node: KvContext;\n  readonly #own = new Map<string, { value: string; version: Version }>();\n',
      },
      {
        find: '  async get(key: string): Promise<GetResult> {\n',
        replace:
          "  async get(key: string): Promise<GetResult> {\n    const own = this.#own.get(key);\n    if (this.#own) return own ? { ok: true, ...own } : { ok: false, error: 'no-key' };\n",
      },
      {
        find: 'Promise<PutResult> {\n',
        replace:
          "Promise<PutResult> {\n    const now = this.#own.get(key)?.version ?? 0;\n    if (now !== version) return { ok: false, error: now === 0 ? 'no-key' : 'version' };\n    this.#own.set(key, { value, version: version + 1 });\n    if (this.#own) return { ok: true, version: version + 1 };\n",
      },
    ],
  }),
  client('own-value-found', {
    bug: 'After a second attempt the client gets the key, and takes its own value there for its own put.',
    killedBy: 'B8',
    find: "return reply.ok || attempts === 1 ? reply : { ok: false, error: 'maybe' };",
    replace:
      "if (reply.ok || attempts === 1) return reply;\n    const now = await this.get(key);\n    const isThere = now.ok && now.value === value && now.version === version + 1;\n    return isThere ? { ok: true, version: now.version } : { ok: false, error: 'maybe' };",
  }),
  client('attempts-counted-together', {
    bug: 'The attempts are counted for the client, not for each call: of two calls at once, one forgets that it was sent twice.',
    killedBy: 'B1',
    edit: [
      {
        find: '  readonly #node: KvContext;\n',
        replace: '  readonly #node: KvContext;\n  #attempts = 1;\n',
      },
      { find: 'const { reply, attempts } = await', replace: 'const { reply } = await' },
      {
        find: 'return reply.ok || attempts === 1 ?',
        replace: 'return reply.ok || this.#attempts === 1 ?',
      },
      {
        find: 'for (let attempts = 1; ; attempts++) {',
        replace:
          'this.#attempts = 1;\n    for (let attempts = 1; ; attempts++) {\n      this.#attempts = attempts;',
      },
    ],
  }),
  client('gets-share-a-reply', {
    bug: 'A get joins another one of the same key that is under way, whose answer may be older than the call.',
    killedBy: 'B4',
    find: '  async get(key: string): Promise<GetResult> {\n',
    replace:
      '  readonly #getting = new Map<string, Promise<GetResult>>();\n\n  get(key: string): Promise<GetResult> {\n    const now = this.#getting.get(key) ?? this.#get(key).finally(() => this.#getting.delete(key));\n    this.#getting.set(key, now);\n    return now;\n  }\n\n  async #get(key: string): Promise<GetResult> {\n',
  }),
  client('answers-by-itself', {
    bug: 'A put is answered without a request.',
    killedBy: 'A1',
    find: 'Promise<PutResult> {\n',
    replace: "Promise<PutResult> {\n    if (version > 0) return { ok: false, error: 'version' };\n",
  }),
  client('version-left-out', {
    bug: 'A put that has succeeded resolves to ok, without the version.',
    killedBy: 'A1',
    find: 'return reply.ok || attempts === 1 ?',
    replace: 'if (reply.ok) return { ok: true } as PutResult;\n    return attempts === 1 ?',
  }),
  client('put-gives-up', {
    bug: 'A put that has heard nothing for half a minute says maybe.',
    killedBy: 'B11',
    find: '  async put(key: string, value: string, version: Version): Promise<PutResult> {\n',
    replace:
      "  put(key: string, value: string, version: Version): Promise<PutResult> {\n    const late = sleep(30_000).then(() => ({ ok: false, error: 'maybe' }) as const);\n    return Promise.race([this.#put(key, value, version), late]);\n  }\n\n  async #put(key: string, value: string, version: Version): Promise<PutResult> {\n",
  }),
  client('hundred-attempts', {
    bug: 'The client throws after a hundred attempts.',
    killedBy: 'B11',
    find: '} catch {',
    replace: '} catch (error) {\n        if (attempts === 100) throw error;',
  }),
  client('attempts-counted-anew', {
    bug: 'The count of attempts begins anew after fifty, so that a retry passes for a first attempt.',
    killedBy: 'B9',
    find: 'return { reply: await call(timeoutMs), attempts };',
    replace: 'return { reply: await call(timeoutMs), attempts: attempts > 50 ? 1 : attempts };',
  }),
  client('retry-is-refused-for-good', {
    bug: 'The refusal of a third attempt is passed on, as if the first two were gone by then.',
    killedBy: 'B10',
    find: 'attempts === 1 ?',
    replace: 'attempts !== 2 ?',
  }),
  // ── The lock ────────────────────────────────────────────────────────────────────────────────
  lock('put-not-looked-at', {
    bug: 'A client that finds the lock free writes its name there, and takes it without looking at the answer.',
    killedBy: 'C1',
    common: true,
    find: 'if (result.ok) return;\n        if (result.error === ',
    replace: 'return;\n        if (result.error === ',
  }),
  lock('maybe-is-success', {
    bug: 'A put that says maybe is regarded as a success.',
    killedBy: 'C10',
    common: true,
    find: "if (result.error === 'maybe') continue;",
    replace: "if (result.error === 'maybe') return;",
  }),
  lock('newer-version-is-success', {
    bug: 'After a maybe the client looks only whether the lock has changed, not who has it.',
    killedBy: 'C10',
    find: "if (result.error === 'maybe') continue;",
    replace:
      "if (result.error === 'maybe') {\n          const now = stateOf(await this.#kv.get(this.#name));\n          if (now.version > version) return;\n        }",
  }),
  lock('own-name-not-recognised', {
    bug: 'A client that finds its own name in the lock waits for itself.',
    killedBy: 'C2',
    common: true,
    find: 'if (holder === this.#owner) return;',
    replace: '',
  }),
  lock('same-name-for-all', {
    bug: 'The lock says that it is taken, but not by whom.',
    killedBy: 'C1',
    find: 'this.#owner = options.owner;',
    replace: "this.#owner = options.owner === '' ? '' : 'taken';",
  }),
  lock('releases-whatever-it-finds', {
    bug: 'A retried release frees the lock, even if it is another client’s by then.',
    killedBy: 'C3',
    common: true,
    find: 'if (holder !== this.#owner) return;',
    replace: '',
  }),
  lock('releases-what-it-finds-and-looks-rarely', {
    bug: 'A retried release frees whatever it finds, and a waiting client looks once a second.',
    killedBy: 'C3',
    edit: [
      { find: 'if (holder !== this.#owner) return;', replace: '' },
      { find: 'await sleep(waitMs * (0.5 + Math.random()));', replace: 'await sleep(1000);' },
    ],
  }),
  lock('impatient', {
    bug: 'A client that waits looks all the time.',
    killedBy: 'C12',
    find: 'await sleep(waitMs * (0.5 + Math.random()));',
    replace: 'await sleep(1);',
  }),
  lock('waits-longer-and-longer', {
    bug: 'A client that waits looks more and more rarely, without limit.',
    killedBy: 'C6',
    find: 'const WAIT_MS_MAX = 160;',
    replace: 'const WAIT_MS_MAX = 60_000;',
  }),
  lock('by-the-clock', {
    bug: 'Nobody is asked: each client has a time of its own in which it may take the lock.',
    killedBy: 'C1',
    find: '    let waitMs = WAIT_MS_MIN;\n',
    replace:
      '    let waitMs = WAIT_MS_MIN;\n    const mine = Number(this.#owner.slice(1)) % 5;\n    while (Math.floor(performance.now() / 100) % 5 !== mine) await sleep(5);\n    if (waitMs > 0) return;\n',
  }),
  lock('taken-when-nobody-answers', {
    bug: 'A client that has heard nothing for a while takes the lock for free.',
    killedBy: 'C11',
    find: 'const { holder, version } = stateOf(await this.#kv.get(this.#name));\n      if (holder === this.#owner) return;',
    replace:
      'const silence = sleep(400).then(() => undefined);\n      const found = await Promise.race([this.#kv.get(this.#name), silence]);\n      if (found === undefined) return;\n      const { holder, version } = stateOf(found);\n      if (holder === this.#owner) return;',
  }),
  lock('never-released', {
    bug: 'A release does nothing.',
    killedBy: 'C1',
    find: 'async release(): Promise<void> {',
    replace: "async release(): Promise<void> {\n    if (FREE === '') return;",
  }),
  lock('kept-for-the-next-turn', {
    bug: 'A release is put off for a moment, and called off if the same client wants the lock again.',
    killedBy: 'C6',
    edit: [
      {
        find: '  async acquire(): Promise<void> {\n',
        replace:
          '  #timer: ReturnType<typeof setTimeout> | undefined;\n\n  async acquire(): Promise<void> {\n    clearTimeout(this.#timer);\n',
      },
      {
        find: '  async release(): Promise<void> {\n',
        replace:
          '  async release(): Promise<void> {\n    this.#timer = setTimeout(() => this.#free(), 100);\n  }\n\n  async #free(): Promise<void> {\n',
      },
    ],
  }),
  lock('lock-expires', {
    bug: 'A client that has waited for a thousand rounds takes the lock from its holder.',
    killedBy: 'C8',
    find: 'for (;;) {\n      const { holder, version } = stateOf(await this.#kv.get(this.#name));\n      if (holder === this.#owner) return;\n      if (holder === FREE) {',
    replace:
      'for (let round = 0; ; round++) {\n      const { holder, version } = stateOf(await this.#kv.get(this.#name));\n      if (holder === this.#owner) return;\n      if (holder === FREE || round > 1000) {',
  }),
  lock('one-key-for-all-locks', {
    bug: 'All locks are kept under one key.',
    killedBy: 'C9',
    find: 'this.#name = options.name;',
    replace: "this.#name = 'lock';",
  }),
  lock('release-is-not-awaited', {
    bug: 'A release resolves while its put is under way, and frees the next turn of the same client.',
    killedBy: 'C10',
    find: 'const result = await this.#kv.put(this.#name, FREE, version);\n      if (result.ok) return;',
    replace: 'void this.#kv.put(this.#name, FREE, version);\n      return sleep(20);',
  }),
  lock('name-is-a-prefix', {
    bug: 'A client looks whether the value begins with its name, so c1 takes the lock of c12 for its own.',
    killedBy: 'C11',
    find: 'if (holder === this.#owner) return;',
    replace: 'if (holder.startsWith(this.#owner)) return;',
  }),
  // ── The lease ───────────────────────────────────────────────────────────────────────────────
  lease('lease-without-end', {
    bug: 'A lock is free only when its holder gives it back.',
    killedBy: 'D2',
    find: 'nowMs - lastSeen.sinceMs >= this.#leaseMs',
    replace: 'nowMs < lastSeen.sinceMs',
  }),
  lease('lease-by-wall-clock', {
    bug: 'A client that waits measures the lease with Date.now().',
    killedBy: 'D3',
    common: true,
    find: 'const nowMs = performance.now();',
    replace: 'const nowMs = Date.now();',
  }),
  lease('renewal-not-seen', {
    bug: 'The lease is measured from when the waiter first saw it, whether it was renewed or not.',
    killedBy: 'D3',
    find: 'if (lastSeen?.version !== version) lastSeen = { version, sinceMs: nowMs };',
    replace: 'lastSeen ??= { version, sinceMs: nowMs };',
  }),
  lease('not-waited-for', {
    bug: 'The lock is taken from a holder that is alive.',
    killedBy: 'D3',
    find: "state.owner === '' ||",
    replace: "state.owner !== '-' ||",
  }),
  lease('renewal-without-version', {
    bug: 'A renewal fetches the version first, and so takes the lock back from its new holder.',
    killedBy: 'D4',
    common: true,
    find: 'const { state, version } = this.#heldLease;\n    return this.#write({ ...state, heartbeatSeq: ++this.#heartbeatSeq }, version);',
    replace:
      'const { state } = this.#heldLease;\n    const { version } = parse(await this.#kv.get(this.#name));\n    return this.#write({ ...state, heartbeatSeq: ++this.#heartbeatSeq }, version);',
  }),
  lease('lease-of-an-earlier-life', {
    bug: 'A client that finds its own name in the lease takes it for its own, even after a crash.',
    killedBy: 'D2',
    find: 'const nowMs = performance.now();',
    replace:
      'const nowMs = performance.now();\n      if (state.owner === this.#owner) return state.token;',
  }),
  lease('always-renewed', {
    bug: 'renew says yes, whatever the server says.',
    killedBy: 'D4',
    find: 'return this.#write({ ...state, heartbeatSeq: ++this.#heartbeatSeq }, version);\n  }\n\n  async release',
    replace:
      'await this.#write({ ...state, heartbeatSeq: ++this.#heartbeatSeq }, version);\n    return true;\n  }\n\n  async release',
  }),
  lease('maybe-is-renewed', {
    bug: 'A renewal that is answered with maybe is taken for done.',
    killedBy: 'D4',
    find: 'return this.#write({ ...state, heartbeatSeq: ++this.#heartbeatSeq }, version);\n  }\n\n  async release',
    replace:
      "const next = { ...state, heartbeatSeq: ++this.#heartbeatSeq };\n    const result = await this.#kv.put(this.#name, JSON.stringify(next), version);\n    const isHeld = result.ok || result.error === 'maybe';\n    this.#heldLease = isHeld ? { state: next, version: version + 1 } : undefined;\n    return isHeld;\n  }\n\n  async release",
  }),
  lease('renewed-after-release', {
    bug: 'A client that has given the lock back renews it all the same, and is told that it has it.',
    killedBy: 'D4',
    find: '    this.#heldLease = undefined;\n  }\n\n  /** Replaces',
    replace: '  }\n\n  /** Replaces',
  }),
  lease('taken-anew-by-renew', {
    bug: 'A renewal by a client that has lost the lock waits for it, and leaves the client with its old token.',
    killedBy: 'D4',
    find: 'if (this.#heldLease === undefined) return false;',
    replace: 'if (this.#heldLease === undefined) return (await this.acquire()) > 0;',
  }),
  lease('frees-the-next-holder', {
    bug: 'A release fetches the version first, and so gives back what another client has by then.',
    killedBy: 'D5',
    find: "    await this.#write({ ...state, owner: '', heartbeatSeq: ++this.#heartbeatSeq }, version);\n",
    replace:
      "    const current = parse(await this.#kv.get(this.#name));\n    if (version > 0) await this.#write({ ...state, owner: '', heartbeatSeq: ++this.#heartbeatSeq }, current.version);\n",
  }),
  lease('measured-from-the-question', {
    bug: 'A client that waits measures the lease from when it asked, not from when it was answered.',
    killedBy: 'D10',
    find: 'const { state, version } = parse(await this.#kv.get(this.#name));\n      const nowMs = performance.now();',
    replace:
      'const nowMs = performance.now();\n      const { state, version } = parse(await this.#kv.get(this.#name));',
  }),
  lease('token-from-wall-clock', {
    bug: 'The token is the time of day.',
    killedBy: 'D1',
    common: true,
    find: 'const token = version + 1;',
    replace: 'const token = Math.round(Date.now());',
  }),
  lease('token-from-uptime', {
    bug: 'The token is the time since the client was switched on.',
    killedBy: 'D1',
    find: 'const token = version + 1;',
    replace: 'const token = Math.round(1000 * performance.now());',
  }),
  lease('tokens-begin-anew', {
    bug: 'After a release the tokens start again at 1.',
    killedBy: 'D1',
    find: 'const token = version + 1;',
    replace: "const token = state.owner === '' ? 1 : state.token + 1;",
  }),
  lease('maybe-is-held', {
    bug: 'A put that says maybe is taken for a lease that is held.',
    killedBy: 'D10',
    find: 'isWritten = current.ok && current.value === text;',
    replace: 'isWritten = current.ok;',
  }),
  lease('waits-without-a-pause', {
    bug: 'A client that waits for a lease asks again as soon as it has its reply.',
    killedBy: 'D12',
    find: ' else await sleep(POLL_MS * (0.5 + Math.random()));',
    replace: '',
  }),
  lease('fixed-length', {
    bug: 'Every lease ends after a second, whatever its length.',
    killedBy: 'D7',
    find: '>= this.#leaseMs',
    replace: '>= 1000',
  }),
  lease('release-only-forgets', {
    bug: 'A release writes nothing, so that the others wait for the end of the lease.',
    killedBy: 'D7',
    find: "    await this.#write({ ...state, owner: '', heartbeatSeq: ++this.#heartbeatSeq }, version);\n",
    replace: '',
  }),
  lease('version-not-kept-after-maybe', {
    bug: 'After a maybe the holder finds that its put has happened, and goes on with the old version.',
    killedBy: 'D8',
    find: '{ state, version: version + 1 }',
    replace: '{ state, version: result.ok ? result.version : version }',
  }),
  lease('expired-token-given-again', {
    bug: 'A client that has let its lease expire, and acquires again, is given its old token.',
    killedBy: 'D10',
    find: 'const nowMs = performance.now();',
    replace:
      'const nowMs = performance.now();\n      if (version === this.#heldLease?.version) return state.token;',
  }),
  // ── The storage ─────────────────────────────────────────────────────────────────────────────
  storage('token-not-looked-at', {
    bug: 'The storage takes every write.',
    killedBy: 'D4',
    common: true,
    find: 'if (args.token < this.#highestToken) return { ok: false };',
    replace: '',
  }),
  storage('refuses-every-write', {
    bug: 'The storage refuses every write: none is late.',
    killedBy: 'D1',
    find: 'args.token < this.#highestToken',
    replace: 'args.token > Number.NEGATIVE_INFINITY',
  }),
  storage('taken-and-forgotten', {
    bug: 'The storage says that it has taken a write, and does nothing.',
    killedBy: 'D1',
    find: "    this.#node.emit('written', args);\n",
    replace: '    void this.#node;\n',
  }),
  storage('one-write-for-each-token', {
    bug: 'The storage takes one write from each holder, and no more.',
    killedBy: 'D4',
    find: 'args.token < this.#highestToken',
    replace: 'args.token <= this.#highestToken',
  }),
  storage('fence-expires', {
    bug: 'The storage forgets the highest token after a minute.',
    killedBy: 'D9',
    find: 'this.#node = node;',
    replace: 'this.#node = node;\n    setInterval(() => (this.#highestToken = 0), 60_000);',
  }),
  storage('token-of-a-refused-write-remembered', {
    bug: 'The storage remembers the last token, not the highest.',
    killedBy: 'D9',
    find: 'if (args.token < this.#highestToken) return { ok: false };\n    this.#highestToken = args.token;',
    replace:
      'const isLate = args.token < this.#highestToken;\n    this.#highestToken = args.token;\n    if (isLate) return { ok: false };',
  }),
  lease('lease-in-whole-seconds', {
    bug: 'The length of a lease is rounded to whole seconds.',
    killedBy: 'D7',
    find: 'this.#leaseMs = options.leaseMs;',
    replace: 'this.#leaseMs = 1000 * Math.round(options.leaseMs / 1000);',
  }),
  lease('lease-waiter-slows-down', {
    bug: 'The pause of a waiter grows with each look, without a limit.',
    killedBy: 'D7',
    edit: [
      { find: 'sleep(POLL_MS * (0.5 + Math.random()))', replace: 'sleep((pauseMs += 20))' },
      { find: 'for (;;) {', replace: 'for (let pauseMs = 0; ; ) {' },
    ],
  }),
  independentLease('early-renewal-skipped', {
    bug: 'A renewal within a fifth of the lease after the last one says true without a request.',
    killedBy: 'D7',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  readonly #leaseMs: number;',
        replace: '  readonly #leaseMs: number;\n  #renewedAt = Number.NEGATIVE_INFINITY;',
      },
      {
        find: '    return this.#overwrite(this.#heldLease?.grant ?? null);',
        replace:
          '    if (this.#heldLease && performance.now() - this.#renewedAt < this.#leaseMs / 5) return Promise.resolve(true);\n    this.#renewedAt = performance.now();\n    return this.#overwrite(this.#heldLease?.grant ?? null);',
      },
    ],
  }),
  server('get-omits-value', {
    bug: 'A get answers with the version, but without the value.',
    killedBy: 'C10',
    find: '{ ok: true, ...entry }',
    replace: '{ ok: true, version: entry.version }',
  }),
  lease('release-after-maybe-is-stale', {
    bug: 'Only an ok advances the remembered version. A renewal reads it anew, but a release does not.',
    killedBy: 'D8',
    edit: [
      {
        find: 'return this.#write({ ...state, heartbeatSeq: ++this.#heartbeatSeq }, version);',
        replace:
          'const stored = parse(await this.#kv.get(this.#name));\n    if (stored.state.token !== state.token) return false;\n    return this.#write({ ...state, heartbeatSeq: ++this.#heartbeatSeq }, stored.version);',
      },
      {
        find: '{ state, version: version + 1 }',
        replace: '{ state, version: result.ok ? result.version : version }',
      },
    ],
  }),
  lease('lease-timed-by-polls', {
    bug: 'A waiter adds up its pauses instead of reading a clock, so the time of its gets is not counted.',
    killedBy: 'D7',
    edit: [
      { find: 'const POLL_MS = 40;', replace: 'const POLL_MS = 200;' },
      { find: '    for (;;) {', replace: '    for (let polls = 0; ; polls++) {' },
      { find: 'const nowMs = performance.now();', replace: 'const nowMs = polls * POLL_MS;' },
      { find: 'sleep(POLL_MS * (0.5 + Math.random()))', replace: 'sleep(POLL_MS)' },
    ],
  }),
  lease('holder-gives-up-early', {
    bug: 'As a safety margin, a holder takes its lease for lost after half of its length.',
    killedBy: 'D7',
    edit: [
      {
        find: '  #heartbeatSeq = 0;',
        replace: `  #heartbeatSeq = 0;
  #writtenAtMs = 0;`,
      },
      {
        find: '    if (this.#heldLease === undefined) return false;',
        replace: `    if (this.#heldLease === undefined) return false;
    if (performance.now() - this.#writtenAtMs > this.#leaseMs / 2) return false;`,
      },
      {
        find: '    return isWritten;',
        replace: `    this.#writtenAtMs = performance.now();
    return isWritten;`,
      },
    ],
  }),
  independentClient('puts-are-queued', {
    bug: 'A client sends a put only when its previous put has ended.',
    killedBy: 'B7',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'this.#pendingSeqs.add(seq);',
        replace:
          'this.#pendingSeqs.add(seq);\n    while (this.#pendingSeqs.has(seq - 1)) await new Promise((resolve) => setTimeout(resolve, 10));',
      },
    ],
  }),
  independentLock('passed-over-waiter-never-requeues', {
    bug: 'A waiter queues once per call; when it is dropped from the queue as dead, it does not queue again.',
    killedBy: 'C6',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    const me = this.#owner;',
        replace: '    const me = this.#owner;\n    let hasQueued = false;',
      },
      {
        find: '(position < 0) {\n        await',
        replace: '(position < 0 && !hasQueued) {\n        hasQueued = await',
      },
    ],
  }),
]);
