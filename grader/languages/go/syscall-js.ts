/**
 * The imports behind Go's package `syscall/js`, through which its standard library prints. Go's own
 * wasm_exec.js hands out real objects, and any of those leads to `Function`. Here an object is a
 * `Map`, so a program can reach only the values defined in this file.
 *
 * An import finds its arguments, and leaves its results, on Go's stack: from `sp + 8` on.
 */
import type { GoMemory } from './memory.ts';

type Value = undefined | null | boolean | number | string | Buffer | Value[] | Map<string, Value>;

/** Values other than numbers are NaN-boxed: the payload holds a type tag and an id. */
const NAN_BITS = 0x7ff80000;
const TYPE_BITS = { object: 1, string: 2 };
const NULL_ID = 2;
const OPEN_FLAGS = ['O_WRONLY', 'O_RDWR', 'O_CREAT', 'O_TRUNC', 'O_APPEND', 'O_EXCL'];

const objectOf = (members: Record<string, Value> = {}) => new Map(Object.entries(members));

export function createSyscallJs(memory: GoMemory, print: (bytes: Buffer) => void) {
  const fs = objectOf({ constants: new Map(OPEN_FLAGS.map((flag) => [flag, -1])) });
  const global = objectOf({ fs, process: objectOf(), path: objectOf(), Uint8Array: objectOf() });
  const go = objectOf();
  // syscall/js hard-codes the ids of these values.
  const values = new Map<number, Value>([Number.NaN, 0, null, true, false, global, go].entries());
  let nextId = values.size;
  /** Pending callbacks into Go. Go takes one each time it is resumed. */
  const callbacks: Value[] = [];

  function load(address: number): Value {
    const number = memory.bytes.readDoubleLE(address);
    return Number.isNaN(number)
      ? values.get(memory.bytes.readUInt32LE(address))
      : number || undefined;
  }

  function store(address: number, value: Value): void {
    if (value === undefined || (typeof value === 'number' && value !== 0)) {
      memory.bytes.writeDoubleLE(value ?? 0, address);
      return;
    }
    const isConstant = value === null || value === 0;
    const id = isConstant ? (value === 0 ? 1 : NULL_ID) : nextId++;
    if (!isConstant) values.set(id, value);
    const type = isConstant ? 0 : TYPE_BITS[typeof value === 'string' ? 'string' : 'object'];
    memory.bytes.writeUInt32LE(id, address);
    memory.bytes.writeUInt32LE(NAN_BITS | type, address + 4);
  }

  const loadValueSlice = (address: number) =>
    Array.from({ length: memory.readInt(address + 8) }, (_, i) =>
      load(memory.readInt(address) + 8 * i),
    );
  const loadArray = (address: number) => [load(address)].flat();
  const loadBytes = (address: number) => {
    const value = load(address);
    return Buffer.isBuffer(value) ? value : Buffer.alloc(0);
  };

  function storeSuccess(address: number, value: Value): void {
    store(address, value);
    memory.bytes.writeUInt8(1, address + 8);
  }

  /** A Go function is represented by its id. Of the file system, only printing works. */
  function call(target: Value, method: string, args: Value[]): Value {
    if (method === '_makeFuncWrapper') return args[0];
    if (target !== fs) return undefined;
    const bytes = method === 'write' && Buffer.isBuffer(args[1]) ? args[1] : undefined;
    if (bytes) print(bytes);
    const results = bytes ? [null, bytes.length] : [objectOf({ code: 'ENOSYS' })];
    callbacks.push(objectOf({ id: args.at(-1), args: results }));
    return undefined;
  }

  const imports: Record<string, (sp: number) => void> = {
    finalizeRef: (sp) => values.delete(memory.bytes.readUInt32LE(sp + 8)),
    stringVal: (sp) => store(sp + 24, memory.readString(sp + 8)),
    valueGet(sp) {
      const target = load(sp + 8);
      // Go reads only `_pendingEvent` of this object.
      if (target === go) store(sp + 32, callbacks.shift() ?? null);
      else
        store(sp + 32, target instanceof Map ? target.get(memory.readString(sp + 16)) : undefined);
    },
    valueSet: () => {},
    valueIndex: (sp) => store(sp + 24, loadArray(sp + 8)[memory.readInt(sp + 16)]),
    valueLength: (sp) => memory.writeInt(sp + 16, loadArray(sp + 8).length),
    valueCall: (sp) =>
      storeSuccess(
        sp + 56,
        call(load(sp + 8), memory.readString(sp + 16), loadValueSlice(sp + 32)),
      ),
    valueNew: (sp) => storeSuccess(sp + 40, Buffer.alloc(Number(loadValueSlice(sp + 16)[0]))),
    valuePrepareString(sp) {
      const bytes = Buffer.from(String(load(sp + 8)));
      store(sp + 16, bytes);
      memory.writeInt(sp + 24, bytes.length);
    },
    valueLoadString: (sp) => loadBytes(sp + 8).copy(memory.slice(sp + 16)),
    copyBytesToJS(sp) {
      memory.writeInt(sp + 40, memory.slice(sp + 16).copy(loadBytes(sp + 8)));
      memory.bytes.writeUInt8(1, sp + 48);
    },
  };
  return { imports, hasCallbacks: () => callbacks.length > 0 };
}
