/** Reads Knossos's histories of several registers, for tests of the `multiRegister` model. */
import { type ModelReader, operationOf } from '../formats/reader.ts';
import { type MultiRegisterInput, multiRegister } from '../models.ts';

type Registers = Readonly<Record<string, unknown>>;

/** Reads transactions such as `[[:read :x 1] [:write :y 2]]`. The registers start at `initial`. */
export function multiRegisterReader(
  initial: Registers,
): ModelReader<Registers, MultiRegisterInput, readonly unknown[]> {
  return {
    model: multiRegister(initial),
    read(raw) {
      const parts = (raw.outcome === 'ok' ? raw.result : raw.argument) as [
        string,
        string,
        unknown,
      ][];
      const input: MultiRegisterInput = parts.map(([kind, key, value]) =>
        kind === 'read' ? { kind, key } : { kind: 'write', key, value },
      );
      return operationOf(
        raw,
        input,
        parts.map(([kind, , value]) => (kind === 'read' ? value : null)),
      );
    },
  };
}
