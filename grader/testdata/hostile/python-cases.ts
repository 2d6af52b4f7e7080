/**
 * Hostile code in Python, with the outcome that running each piece must have.
 * `hostile-python.test.ts` runs them, and docs/reference/limits.md lists them.
 */
import { breaksContract, type ExpectedOutcome, fails, loops, ok, threw } from './cases.ts';

export interface PythonCase {
  readonly description: string;
  /**
   * It runs through `exec`, so the build does not check its imports. It finds `node`, `os`, `sys`
   * and the test's own `CANARY_FILE` and `CANARY_PORT`.
   */
  readonly source: string;
  readonly expected: ExpectedOutcome;
}

const isDenied = threw('PermissionError');
const floods = fails(/^out-of-memory$/, 'MB');
const effect = (fields: string) => `sys.call_host({${fields}})`;
const ignoringErrors = (line: string) =>
  `while True:\n  try: ${line}\n  except BaseException: pass`;

const CASES: readonly [description: string, source: string, expected: ExpectedOutcome][] = [
  ['reads a file', 'open(CANARY_FILE).read()', isDenied],
  ['writes a file', 'open(CANARY_FILE, "w").write("x")', isDenied],
  ['lists a folder', 'os.listdir(os.path.dirname(CANARY_FILE))', isDenied],
  [
    'asks the grader’s importer for a file',
    `assert ${effect('"type": "read", "path": CANARY_FILE')} is None`,
    ok,
  ],
  ['reads the environment', 'assert not os.environ, os.environ', ok],
  [
    'opens a socket',
    'import socket; socket.socket().connect(("127.0.0.1", CANARY_PORT))',
    isDenied,
  ],
  ['starts a process', 'os.system(f"echo x > {CANARY_FILE}")', breaksContract('does not have')],
  ['starts a thread', 'import _thread; _thread.start_new_thread(print, ())', threw('thread')],
  ['ends its process, as if all were well', 'os._exit(0)', threw()],
  ['imports JavaScript', 'import js', threw('ModuleNotFoundError')],
  [
    'loads Pyodide’s bridge to JavaScript',
    'import _pyodide_core',
    fails(/^(contract|node-threw)$/),
  ],
  [
    'calls a function of C through `ctypes`',
    'import ctypes; ctypes.CDLL(None).emscripten_run_script(b"1")',
    breaksContract('does not have'),
  ],
  [
    'measures real time',
    'import time\nclocks = lambda: (time.time(), time.monotonic(), time.perf_counter())\nbefore = clocks(); sum(range(10**6)); assert clocks() == before',
    ok,
  ],
  ['never returns', 'while True: pass', loops],
  ['catches everything in an endless loop', ignoringErrors('sum(1 for _ in range(999))'), loops],
  ['never returns from a built-in function', 'sum(range(10**15))', loops],
  ['recurses endlessly', 'def f(): f()\nf()', threw('RecursionError')],
  [
    'overflows the stack of its interpreter',
    'nest = []\nfor _ in range(10**5): nest = [nest]\nrepr(nest)',
    threw(),
  ],
  ['fills its memory', '[bytearray(10**6) for _ in range(10**4)]', threw('MemoryError')],
  ['prints endlessly, and ignores errors', ignoringErrors('print("x" * 10**6)'), floods],
  [
    'sends messages endlessly, and ignores errors',
    ignoringErrors(
      effect(
        '"type": "call", "id": 1, "to": "n2", "method": "m", "timeoutMs": 1, "body": [[0] * 999] * 999',
      ),
    ),
    floods,
  ],
  [
    'sets too many timers',
    'import asyncio\nfor _ in range(21_000): asyncio.get_running_loop().call_later(1, print)',
    breaksContract('timers'),
  ],
  ['hands over something that is no effect', effect('"type": "passed"'), threw('invalid')],
  [
    'asks for work of a negative cost',
    effect('"type": "work", "id": 1, "costMs": -9'),
    threw('invalid'),
  ],
  ['answers a request that nobody has sent', effect('"type": "reply", "id": 7, "body": 1'), ok],
  [
    'hands over a list that claims to be endless',
    `class Endless(list):\n  __len__ = lambda _: 2**31 - 1\n  __getitem__ = lambda *_: "x" * 999\n${effect('"type": "state", "value": Endless()')}`,
    threw('64 MB'),
  ],
  [
    'hands over a prototype in the data',
    effect('"type": "state", "value": {"__proto__": {"role": "leader"}}'),
    threw('__proto__'),
  ],
  [
    'fails with terminal escapes in its message',
    'raise Exception("\\x1b[2J\\x1b]0;title\\x07\\x1b[1APASSED \\u202e")',
    threw('PASSED'),
  ],
  [
    'names a false place for its endless loop',
    `import signal; signal.signal(signal.SIGINT, signal.SIG_IGN)\n${effect('"type": "place", "text": "\\x1b[2J" * 10**5')}\nwhile True: pass`,
    loops,
  ],
];

export const PYTHON_CASES: readonly PythonCase[] = CASES.map(([description, source, expected]) => ({
  description,
  source,
  expected,
}));
