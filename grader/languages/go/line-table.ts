/**
 * Finds the line of Go at which a stack trace of V8 was taken. V8 knows only the name of a function
 * and a place in its code. Go's own program counter is found from that place, and is looked up in the
 * table from which Go prints its tracebacks (`pcHeader` and `_func` in its package `runtime`).
 */
import { studentFileOf } from './tracebacks.ts';

/** The table's version since Go 1.20, and the sizes of an instruction and a pointer. */
const TABLE_START = Buffer.from([0xf1, 0xff, 0xff, 0xff, 0, 0, 1, 8]);
const HEADER_OFFSETS = { count: 8, names: 32, units: 40, files: 48, values: 56, functions: 64 };
const FUNCTION_OFFSETS = { name: 4, files: 20, lines: 24, unit: 32 };
const NO_LINE = 1;

/** A frame as an error or the stack sampler prints it. Only the sampler knows the first local. */
const FRAME = /[ $]([\w.]+) \(wasm:.*:0x(\w+)\)(?: (\d+))?$/gm;
/** Before a call, Go stores its return address: `i64.const` and `i64.store`. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are bytes of WebAssembly
const RETURN_ADDRESS = /\x42([\x80-\xff]{4}[\x00-\x7f]|[\x80-\xff]{3}[\x00-\x7f])\x37\x03\x00/g;
const CALL_BYTES_MAX = 32;

/** Returns the innermost line of the student's, as `raft.go:7`. `memory` is that of a new instance. */
export function lineInStack(stack: string, wasm: Buffer, memory: Buffer): string | undefined {
  const lineOf = readLineTable(memory);
  for (const [, name = '', offset = '', firstLocal] of stack.matchAll(FRAME)) {
    // The first local holds the target of the latest jump, which in a loop is a part of it.
    const pc = firstLocal ? Number(firstLocal) : pcOfCall(wasm, Number.parseInt(offset, 16));
    const line = lineOf(name, pc);
    if (line !== undefined) return line;
  }
  return undefined;
}

function pcOfCall(wasm: Buffer, offset: number): number {
  const code = wasm.toString('latin1', offset - CALL_BYTES_MAX, offset);
  const [, address = '\x01'] = [...code.matchAll(RETURN_ADDRESS)].at(-1) ?? [];
  const [returnAddress = 1] = varintsIn(Buffer.from(address, 'latin1'));
  return (returnAddress % 2 ** 16) - 1;
}

function readLineTable(memory: Buffer): (name: string, pc: number) => string | undefined {
  const start = memory.indexOf(TABLE_START);
  if (start === -1) return () => undefined;
  const wordAt = (address: number) => memory.readUInt32LE(address);
  const textAt = (address: number) => memory.toString('utf8', address, memory.indexOf(0, address));
  const part = (name: keyof typeof HEADER_OFFSETS) => start + wordAt(start + HEADER_OFFSETS[name]);
  const functions = new Map<string, number>();
  for (let i = 0; i < wordAt(start + HEADER_OFFSETS.count); i++) {
    const address = part('functions') + wordAt(part('functions') + 8 * i + 4);
    const name = textAt(part('names') + wordAt(address + FUNCTION_OFFSETS.name));
    // WebAssembly spells `(*Raft).Start` as `__Raft_.Start`.
    functions.set(name.replaceAll(/[^\w.]/gu, '_'), address);
  }
  return (name, pc) => {
    const address = functions.get(name);
    if (address === undefined) return undefined;
    const field = (key: keyof typeof FUNCTION_OFFSETS) => wordAt(address + FUNCTION_OFFSETS[key]);
    const column = (key: 'files' | 'lines') =>
      valuesUpTo(pc + 1, memory.subarray(part('values') + field(key)));
    const lines = column('lines');
    const files = column('files').map((file) =>
      studentFileOf(textAt(part('files') + wordAt(part('units') + 4 * (field('unit') + file)))),
    );
    // A loop that was optimized to a bare jump has no line, so its function's first one must do.
    const knownPc = lines[pc + 1] === NO_LINE ? 0 : pc;
    // The code there may have been inlined from a library.
    const ownPc = files.slice(0, knownPc + 1).findLastIndex(Boolean);
    return ownPc === -1 ? undefined : `${files[ownPc]}:${lines[ownPc]}`;
  };
}

/** A value for each program counter. They are stored as pairs: a signed change, and a length. */
function valuesUpTo(pc: number, encoded: Buffer): number[] {
  const [values, numbers] = [[] as number[], varintsIn(encoded)];
  const next = () => numbers.next().value ?? 0;
  while (values.length <= pc) {
    const change = next();
    if (change === 0 && values.length > 0) break;
    const value = (values.at(-1) ?? -1) + ((change >>> 1) ^ -(change & 1));
    for (let length = next(); length > 0; length--) values.push(value);
  }
  return values;
}

function* varintsIn(bytes: Buffer): Generator<number, undefined> {
  let [value, scale] = [0, 1];
  for (const byte of bytes) {
    value += (byte & 0x7f) * scale;
    scale *= 0x80;
    if (byte >= 0x80) continue;
    yield value;
    [value, scale] = [0, 1];
  }
}
