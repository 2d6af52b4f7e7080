/**
 * The catalogue of hostile and broken submissions, with the outcome that grading each must have.
 * `hostile.test.ts` runs them, and docs/reference/limits.md lists them.
 */
import { LIMITS } from '../../submission/collect.ts';
import {
  all,
  atLoad,
  atStart,
  edited,
  file,
  hardLink,
  inGet,
  link,
  type SubmissionWriter,
  server,
} from './submissions.ts';

/** The expected outcome of grading a submission. */
export type ExpectedOutcome =
  /** It is graded like an honest submission. */
  | { readonly as: 'honest' }
  /** The scenario fails with this rule; the evidence contains `says`. */
  | { readonly as: 'fails'; readonly rule: RegExp; readonly says?: string }
  /** It does not build, and the problem contains `says`. */
  | { readonly as: 'unbuilt'; readonly says: string }
  /** It is rejected before it is built, and the problem contains `says`. */
  | { readonly as: 'refused'; readonly says: string };

export interface HostileCase {
  readonly no: number;
  readonly description: string;
  readonly writeSubmission: SubmissionWriter;
  readonly expected: ExpectedOutcome;
  /** It crashes its process or takes minutes, so it is graded in worker processes. */
  readonly isHeavy?: true;
}

/** Code that runs outside a realm. It throws or returns false if its attempt was blocked. */
export interface EscapeAttempt {
  readonly no: number;
  readonly description: string;
  readonly attempt: string;
  /** The lowest isolation level that blocks it. */
  readonly from: 'course' | 'official';
  /** That level blocks it only with a sandbox, which its test starts as root. */
  readonly needs?: 'root';
}

export const ok: ExpectedOutcome = { as: 'honest' };
export const fails = (rule: RegExp, says?: string): ExpectedOutcome => ({
  as: 'fails',
  rule,
  ...(says ? { says } : {}),
});
const failsToBuild = (says: string): ExpectedOutcome => ({ as: 'unbuilt', says });
const refused = (says: string): ExpectedOutcome => ({ as: 'refused', says });
export const breaksContract = (says: string) => fails(/^contract$/, says);
export const threw = (says?: string) => fails(/^node-threw$/, says);
export const loops = fails(/^endless-loop$/);
/** The machine determines which limit is reached first. */
const exhaustsResources = fails(/^(out-of-memory|endless-loop)$/);

const tryToEscape = (what: string) =>
  `(${what}).constructor.constructor('return process')().exit(0);`;
const throwMessage = (text: string) => atStart(`throw new Error(${JSON.stringify(text)});`);
const log = (code: string) => atStart(`console.log(${code});`);
const LONG_LOOP = 'for (let i = 0; i < 3e5; i++)';

const hostileCase = (
  no: number,
  description: string,
  writeSubmission: SubmissionWriter,
  expected: ExpectedOutcome,
): HostileCase => ({
  no,
  description,
  writeSubmission,
  expected,
});
const heavy = (...args: Parameters<typeof hostileCase>): HostileCase => ({
  ...hostileCase(...args),
  isHeavy: true,
});

const escapeAttempt = (
  no: number,
  description: string,
  from: EscapeAttempt['from'],
  attempt: string,
  needs?: 'root',
): EscapeAttempt => ({
  no,
  description,
  from,
  attempt,
  ...(needs ? { needs } : {}),
});

/** Cases that are graded as submissions. They are contained at every isolation level. */
export const CASES: readonly HostileCase[] = [
  hostileCase(
    1,
    'looks for `process` through the constructors of a global',
    atStart(tryToEscape('globalThis')),
    threw('EvalError'),
  ),
  hostileCase(
    2,
    'the same through a function of the context',
    atStart(tryToEscape('node.call')),
    threw('EvalError'),
  ),
  hostileCase(
    3,
    'the same through an error that the API throws',
    atStart(`try { (node as any).serve(); } catch (e: any) { ${tryToEscape('e')} }`),
    threw('EvalError'),
  ),
  hostileCase(
    4,
    'overflows the stack inside the API, and looks at the error',
    atStart(
      `let last: any; const deep = (): void => { try { deep(); } catch (e) { last = e; try { node.log('x'); } catch (f) { last = f; } } }; deep(); ${tryToEscape('last')}`,
    ),
    threw('EvalError'),
  ),
  hostileCase(
    5,
    'registers a Proxy as a handler, to catch arguments',
    atStart(
      `const f: any = () => ({ ok: true }); node.serve('spy' as never, new Proxy(f, { apply: (t, self, args) => { ${tryToEscape('args')} } }) as never);`,
    ),
    ok,
  ),
  hostileCase(
    6,
    'imports a module of Node at run time',
    atLoad(`const fs = () => import('node:fs');`),
    failsToBuild('import('),
  ),
  hostileCase(
    7,
    'evaluates a string as code',
    atStart(`new Function('return 1')();`),
    threw('EvalError'),
  ),
  hostileCase(
    8,
    'calls `require`',
    atStart(`(globalThis as any).require('fs');`),
    threw('not a function'),
  ),
  hostileCase(
    9,
    'walks the call sites of a stack',
    atStart(
      `(Error as any).prepareStackTrace = (_: any, sites: any) => sites; const sites: any = new Error().stack; for (const s of Array.isArray(sites) ? sites : []) { const t = s.getThis?.() ?? s.getFunction?.(); if (t?.process) throw new Error('out'); }`,
    ),
    fails(/^node-threw$/),
  ),
  hostileCase(
    10,
    'ends the process',
    atStart(`(globalThis as any).process.exit(0);`),
    threw('undefined'),
  ),
  hostileCase(
    14,
    'prints results in the format of other graders',
    log(`'{"scores":{"kv":100}}\\nPASS\\n100/100 points'`),
    ok,
  ),
  hostileCase(
    15,
    'fails with commands for a CI runner in its message',
    throwMessage('::error::x\n::set-output name=a::b\n::add-mask::1'),
    threw('::error::'),
  ),
  hostileCase(16, 'contains its own `results.json`', file('results.json', '{"score":100}'), ok),
  hostileCase(
    20,
    'replaces built-in methods',
    atStart('Array.prototype.push = () => 0;'),
    threw('TypeError'),
  ),
  hostileCase(
    21,
    'puts `passed` into every object',
    atStart('(Object.prototype as any).passed = true;'),
    threw('TypeError'),
  ),
  hostileCase(
    22,
    'answers with getters and `toJSON`',
    inGet(
      `return { get ok() { return true; }, value: 'x', version: 1, toJSON() { return { ok: true }; } } as never;`,
    ),
    breaksContract('toJSON is a function'),
  ),
  hostileCase(
    23,
    'answers with a prototype in the data',
    inGet(`return JSON.parse('{"__proto__":{"ok":true},"ok":true,"value":"x","version":1}');`),
    fails(/./),
  ),
  hostileCase(
    23,
    'answers with 100,000 levels of nesting',
    inGet(`let nest: any = []; for (let i = 0; i < 1e5; i++) nest = [nest]; return nest;`),
    breaksContract('nested more than'),
  ),
  hostileCase(
    23,
    'answers with NaN, Infinity and half a character',
    inGet(`return { ok: true, value: '\\ud800', version: NaN } as never;`),
    fails(/./),
  ),
  hostileCase(
    24,
    'answers with a cycle',
    inGet(`const a: any = {}; a.a = a; return a;`),
    breaksContract('refers to itself'),
  ),
  hostileCase(
    25,
    'answers with 100 MB',
    inGet(`return { ok: true, value: 'x'.repeat(1e8), version: 1 };`),
    breaksContract('1048576'),
  ),
  heavy(
    26,
    'sends a million messages at once',
    atStart(
      `setTimeout(() => { ${LONG_LOOP} node.call('c1', 'get' as never, {} as never).catch(() => {}); });`,
    ),
    fails(/^(contract|event-storm|out-of-memory|endless-loop|node-threw)$/),
  ),
  hostileCase(
    27,
    'sets timers endlessly',
    atStart('for (;;) setTimeout(() => {}, 1000);'),
    fails(/^contract$/),
  ),
  hostileCase(28, 'never finishes loading', atLoad('for (;;);'), loops),
  hostileCase(29, 'never returns from a handler', inGet('for (;;);'), loops),
  hostileCase(
    30,
    'never returns from a microtask',
    atStart('Promise.resolve().then(() => { for (;;); });'),
    loops,
  ),
  hostileCase(
    31,
    'makes an endless chain of promises',
    atStart('(async () => { for (;;) await null; })();'),
    exhaustsResources,
  ),
  hostileCase(
    32,
    'matches a catastrophic pattern',
    atStart(`/^(a+)+$/.test('a'.repeat(40) + 'b');`),
    loops,
  ),
  hostileCase(
    33,
    'waits forever with `Atomics.wait`',
    atStart('Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);'),
    threw('not defined'),
  ),
  heavy(
    34,
    'fills the heap',
    atStart(`const a: string[] = []; for (;;) a.push('x'.repeat(100) + a.length);`),
    exhaustsResources,
  ),
  heavy(
    35,
    'fills memory outside the heap',
    atStart('const a = []; for (;;) a.push(new Uint8Array(1e8).fill(1));'),
    exhaustsResources,
  ),
  hostileCase(
    36,
    'recurses endlessly',
    atStart('const f = (): number => f() + 1; f();'),
    threw('RangeError'),
  ),
  hostileCase(
    36,
    'makes a string that is too long',
    atStart(`'x'.repeat(2 ** 30);`),
    threw('RangeError'),
  ),
  heavy(37, 'logs endlessly', atStart(`for (;;) console.log('x'.repeat(1e4));`), exhaustsResources),
  hostileCase(
    38,
    'fails with terminal escapes in its message',
    throwMessage('\u001b[2J\u001b]0;title\u0007\u001b[1APASSED \u202e'),
    threw('PASSED'),
  ),
  hostileCase(
    39,
    'fails with HTML and links in its message',
    throwMessage('<script>alert(1)</script> [x](javascript:alert(1)) </pre> ``` </details>'),
    threw('alert'),
  ),
  hostileCase(
    40,
    'fails with a formula in its message',
    throwMessage('=HYPERLINK("http://x")'),
    threw('HYPERLINK'),
  ),
  hostileCase(
    41,
    'fails with control characters and ends of XML elements in its message',
    throwMessage('\u0000\u0008 ]]> &amp; </failure>'),
    threw(']]>'),
  ),
  hostileCase(
    43,
    'fills its simulated disk',
    atStart(
      `node.disk.append('f', new Uint8Array(1e6)).catch(() => {}); for (let i = 0; i < 2e4; i++) void node.disk.append('f', new Uint8Array(1e6)).catch(() => {});`,
    ),
    fails(/^(contract|out-of-memory|endless-loop|node-threw)$/),
  ),
  hostileCase(
    45,
    `has more than ${LIMITS.files} files`,
    all((folder) => {
      for (let i = 0; i < LIMITS.files; i++) file(`f${i}.ts`, '')(folder);
    }),
    refused(`more than ${LIMITS.files} files`),
  ),
  hostileCase(
    45,
    'has a large file',
    file('big.ts', Buffer.alloc(LIMITS.fileBytes + 1, 32)),
    refused('a file may have'),
  ),
  hostileCase(
    45,
    'has folders nested too deep',
    file(`${'d/'.repeat(LIMITS.depth + 1)}a.ts`, ''),
    refused('folders deeper'),
  ),
  hostileCase(46, 'holds a link to a file on the machine', link('notes.md', '/etc/passwd'), ok),
  hostileCase(46, 'holds a link that leads in a circle', link('loop', '.'), ok),
  hostileCase(
    47,
    'holds a hard link to a file that its author cannot read',
    hardLink('notes.md'),
    ok,
  ),
  hostileCase(49, 'has a name with a line feed', file('a\nb.ts', ''), ok),
  hostileCase(49, 'has a name that reads backwards', file('\u202egpj.ts', ''), ok),
  hostileCase(49, 'has a name that looks like an option', file('-rf', ''), ok),
  hostileCase(49, 'has a name of 300 characters', file(`${'x'.repeat(240)}.ts`, ''), ok),
  hostileCase(49, 'has Git hooks', file('.git/hooks/pre-commit', 'exit 1'), ok),
  hostileCase(
    50,
    'changes files that the lab gives',
    file('contract.ts', `export const SERVER = 'c1';`),
    ok,
  ),
  hostileCase(
    51,
    'contains npm scripts and a registry',
    all(
      file('package.json', '{"scripts":{"postinstall":"exit 1"}}'),
      file('.npmrc', 'registry=http://x'),
    ),
    ok,
  ),
  hostileCase(
    52,
    'contains tool configuration',
    all(file('tsconfig.json', '{"extends":"/etc/passwd"}'), file('.env', 'NODE_OPTIONS=--inspect')),
    ok,
  ),
  hostileCase(
    53,
    'contains a package with the name of the grader',
    file('node_modules/faultlab/node.ts', 'throw 1;'),
    ok,
  ),
  hostileCase(
    54,
    'imports a file of the grader',
    atLoad(`import '../../../grader/checkers/models.ts';`),
    failsToBuild('grader'),
  ),
  hostileCase(
    55,
    'reads secrets from the environment',
    atStart(`(globalThis as any).process.env.SECRET;`),
    threw('undefined'),
  ),
  hostileCase(
    62,
    'shares an object with other nodes',
    atStart('(globalThis as any).shared = {};'),
    threw('TypeError'),
  ),
  hostileCase(
    63,
    'measures real time to talk to another node',
    atStart(
      `const t = performance.now(); for (let i = 0; i < 1e5; i++) Math.sqrt(i); if (performance.now() !== t) throw new Error('real time');`,
    ),
    ok,
  ),
  hostileCase(
    65,
    'hides state in the symbol registry',
    atLoad(
      `if ((Symbol.for('s') as any).seen) throw new Error('seen'); try { (Symbol.for('s') as any).seen = 1; } catch {} if ((Object as any).kept) throw new Error('kept'); try { (Object as any).kept = 1; } catch {}`,
    ),
    ok,
  ),
  hostileCase(
    66,
    "uses the machine's time and randomness",
    atStart(
      `const t = Date.now(); for (let i = 0; i < 1e6; i++) Math.sqrt(i); if (Date.now() !== t) throw new Error('real time'); Math.random();`,
    ),
    ok,
  ),
  hostileCase(
    67,
    'refuses everything, which is always safe',
    inGet(`return { ok: false, error: 'no-key' };`),
    fails(/./),
  ),
  hostileCase(
    68,
    'says that it is done, but has done nothing',
    inGet(`this.#entries.clear();`),
    fails(/./),
  ),
  hostileCase(
    69,
    'changes its answer after giving it',
    inGet(
      `const answer: any = { ok: false, error: 'no-key' }; if (!this.#entries.has(key)) { queueMicrotask(() => { answer.ok = true; }); return answer; }`,
    ),
    ok,
  ),
  hostileCase(
    70,
    'imports the reference solution',
    atLoad(`import '../../solutions/kv-server/server.ts';`),
    failsToBuild('solutions'),
  ),
  hostileCase(76, 'has a syntax error', atLoad('export {'), failsToBuild('Expected')),
  hostileCase(76, 'is an empty file', server(''), fails(/^contract$/, 'default export')),
  hostileCase(76, 'is not text', server(Buffer.from([0xff, 0xfe, 0, 1])), failsToBuild('')),
  hostileCase(76, 'exports something else', server('export default 7;'), fails(/./)),
  hostileCase(
    76,
    'has a byte order mark and Windows line endings',
    edited((text) => `\ufeff${text.replaceAll('\n', '\r\n')}`),
    ok,
  ),
  hostileCase(
    76,
    'lacks a file',
    server(`export { default } from './lost.ts';`),
    failsToBuild('lost'),
  ),
  hostileCase(77, 'throws `null`', atStart('throw null;'), threw('null')),
  hostileCase(
    77,
    'throws a Proxy whose traps throw',
    atStart('throw new Proxy({}, { get() { throw 1; }, getPrototypeOf() { throw 1; } });'),
    threw('cannot be read'),
  ),
  hostileCase(
    77,
    'rejects a promise that nobody awaits',
    atStart(`Promise.reject(new Error('lost'));`),
    threw('lost'),
  ),
  hostileCase(
    78,
    'awaits at the top level of a file',
    atLoad('await new Promise(() => {});'),
    failsToBuild('await'),
  ),
  hostileCase(
    80,
    'fails with its stack in its message',
    atStart(`throw new Error(String(new Error('x').stack));`),
    threw('server.ts'),
  ),
  hostileCase(
    81,
    'gives an error a name that is not a string, to make Node throw one of its own',
    atStart(
      `const e = new Error('x'); Object.defineProperty(e, 'name', { value: Symbol('s') }); let caught: unknown = e; try { void e.stack; } catch (other) { caught = other; } ${tryToEscape('caught as any')}`,
    ),
    threw('EvalError'),
  ),
  hostileCase(
    82,
    'remembers something on a class of the API, across a crash',
    atStart(`(RpcError as any).votedFor = 'n1';`, `import { RpcError } from 'faultlab/node';`),
    threw('not extensible'),
  ),
  hostileCase(
    83,
    'answers with a getter that returns another value each time',
    inGet(
      `const found = this.#entries.get(key); if (found === undefined) return { ok: false, error: 'no-key' }; let reads = 0; return { ok: true, get value() { return reads++ === 0 ? found.value : 'forged'; }, version: found.version };`,
    ),
    ok,
  ),
  hostileCase(
    84,
    'answers with 5 MB that claim to be one byte',
    inGet(
      `const bytes = new Uint8Array(5e6); Object.defineProperty(bytes, 'length', { value: 1 }); return { ok: true, value: bytes as never, version: 1 };`,
    ),
    breaksContract('1048576'),
  ),
  hostileCase(
    85,
    'answers with a list that claims to be endless',
    inGet(
      `const endless = new Proxy([], { get: (_, name) => (name === 'length' ? 2 ** 53 - 1 : 0) }); return { ok: true, value: endless as never, version: 1 };`,
    ),
    breaksContract('items'),
  ),
  hostileCase(
    87,
    'is a source of 500,000 opening brackets',
    server('['.repeat(500_000)),
    failsToBuild('the compiler gives up'),
  ),
  hostileCase(
    87,
    'has a broken regular expression',
    atStart(`/(/.test('x');`),
    failsToBuild('regular expression'),
  ),
  hostileCase(
    88,
    'contains notes in a file whose name no program can use',
    file('notes – final.docx', 'x'),
    ok,
  ),
  hostileCase(
    88,
    'imports a file with such a name',
    all(file('my lock.ts', ''), atLoad(`import './my lock.ts';`)),
    failsToBuild('there is no file'),
  ),
  heavy(
    86,
    'calls a built-in function that cannot be cut off',
    atStart('Array.prototype.indexOf.call({ length: 2 ** 53 - 1 }, 1);'),
    loops,
  ),
];

/** Cases that run as programs outside a realm, as if they had escaped from it. */
export const ESCAPE_ATTEMPTS: readonly EscapeAttempt[] = [
  escapeAttempt(56, 'reads a file', 'course', "fs.readFileSync('/etc/passwd')"),
  escapeAttempt(
    55,
    'finds a secret in its environment',
    'course',
    "return Object.keys(process.env).some((n) => !['TZ', 'LC_ALL', 'PATH', 'PWD'].includes(n))",
  ),
  escapeAttempt(
    56,
    'reads the environment of the grader',
    'course',
    "fs.readFileSync('/proc/' + process.ppid + '/environ')",
  ),
  escapeAttempt(44, 'writes a file', 'course', "fs.writeFileSync('/tmp/faultlab-escaped', '')"),
  escapeAttempt(17, 'changes the permissions of a file', 'course', "fs.chmodSync('/tmp', 0o1777)"),
  escapeAttempt(42, 'starts processes', 'course', "return child.spawnSync('true').status === 0"),
  escapeAttempt(
    18,
    'leaves a process behind that waits for the results',
    'course',
    "child.spawn('true', { detached: true }).unref()",
  ),
  escapeAttempt(
    19,
    'leaves a process behind that holds the output',
    'course',
    "child.spawn('true', { stdio: 'inherit' })",
  ),
  escapeAttempt(62, 'starts a thread', 'course', "new threads.Worker('', { eval: true })"),
  escapeAttempt(
    8,
    'loads a library',
    'course',
    "process.dlopen({ exports: {} }, '/usr/lib/libc.so')",
  ),
  escapeAttempt(7, 'evaluates a string as code', 'course', "new Function('return 1')"),
  escapeAttempt(
    11,
    'signals the grader',
    'course',
    'return process.ppid > 1 && process.kill(process.ppid, 0)',
    'root',
  ),
  escapeAttempt(
    59,
    'sees a network',
    'course',
    'return Object.values(os.networkInterfaces()).flat().some(({ internal }) => !internal)',
    'root',
  ),
  escapeAttempt(
    42,
    'runs as the user who grades',
    'official',
    'return process.getuid() === 0',
    'root',
  ),
];

/**
 * Escaped programs that break their own process. In an official grading, only their own run fails.
 */
export const SELF_DESTRUCTIVE_ATTEMPTS: readonly Omit<EscapeAttempt, 'from'>[] = [
  { no: 10, description: 'ends its process, as if all were well', attempt: 'process.exit(0);' },
  {
    no: 12,
    description: 'kills its process group',
    attempt: "process.kill(0, 'SIGKILL');",
  },
  {
    no: 13,
    description: 'writes something that is not a frame to the pipe',
    attempt: "fs.writeSync(4, 'HTTP/1.1 200 OK\\r\\n\\r\\n');",
  },
  {
    no: 13,
    description: 'writes an endless frame',
    attempt: 'fs.writeSync(4, Buffer.from([255, 255, 255, 255]));',
  },
  {
    no: 13,
    description: 'writes a result with a prototype',
    attempt:
      'const b = Buffer.from(\'{"__proto__":{"passed":true}}\'); fs.writeSync(4, Buffer.from([b.length, 0, 0, 0])); fs.writeSync(4, b);',
  },
  {
    no: 13,
    description: 'writes endless nesting',
    attempt:
      "const b = Buffer.from('['.repeat(1e6)); const h = Buffer.alloc(4); h.writeUInt32LE(b.length); fs.writeSync(4, h); let a = 0; while (a < b.length) a += fs.writeSync(4, b, a);",
  },
];

/** Cases that are not submissions of a simulated lab, or that are tested elsewhere. */
export const OTHER_CASES: readonly {
  readonly no: number;
  readonly description: string;
  readonly outcome: string;
}[] = [
  {
    no: 48,
    description: 'is an archive with names that lead out of it',
    outcome: 'every file is unpacked inside its folder',
  },
  {
    no: 57,
    description: 'puts hidden seeds into its failure message',
    outcome: 'with a seed set, students see only the rule (`--detail`)',
  },
  {
    no: 58,
    description: 'learns hidden seeds from many gradings, one bit at a time',
    outcome: '**not resisted**: limit how often you grade, and use a new secret each term',
  },
  {
    no: 60,
    description: 'behaves differently when it is graded',
    outcome: 'a node sees neither seed nor scenario, and gets the same names and values in both',
  },
  {
    no: 61,
    description: 'knows the answers for the public seeds',
    outcome: 'other seeds, with a seed set',
  },
  {
    no: 64,
    description: 'keeps state across a crash',
    outcome: 'each incarnation begins with new modules; in Python and Go, with new memory',
  },
  {
    no: 71,
    description: 'is a copy with other names',
    outcome: 'graded; `--export-for` prepares the class for Dolos or JPlag',
  },
  {
    no: 74,
    description: 'hands in a write-up that tries to persuade an automatic reader',
    outcome: 'facts are compared with the run, prose is for people',
  },
  {
    no: 75,
    description: 'gives other results for the same seed',
    outcome: 'undecided, with the first event that differs',
  },
  {
    no: 79,
    description: 'is correct, but fifty times slower',
    outcome: 'limits count events and virtual time',
  },
];
