/** Who calls: a node begins each connection to another, for messages or for streams, with its own address. Pure. */

const MAGIC = 0xca552dfa;
/** After the magic number, the flags and one byte of length. */
const ADDRESS_AT = 9;
const PORT_AT = ADDRESS_AT + 4;

/** `127.0.0.1:40123`; undefined when these bytes are no such beginning. */
export function callerIn(bytes: Buffer): string | undefined {
  if (bytes.length < PORT_AT + 2 || bytes.readUInt32BE(0) !== MAGIC) return undefined;
  return `${bytes.subarray(ADDRESS_AT, PORT_AT).join('.')}:${bytes.readUInt16BE(PORT_AT)}`;
}
