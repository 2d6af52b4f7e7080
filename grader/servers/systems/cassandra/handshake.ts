/** Identifies a caller. Every connection between nodes begins with the caller's own address. */

const MAGIC = 0xca552dfa;
/** The address follows the magic number, the flags and one length byte. */
const ADDRESS_OFFSET = 9;
const PORT_OFFSET = ADDRESS_OFFSET + 4;

/** Returns an address such as `127.0.0.1:40123`, or undefined if this is not a handshake. */
export function parseCallerAddress(bytes: Buffer): string | undefined {
  if (bytes.length < PORT_OFFSET + 2 || bytes.readUInt32BE(0) !== MAGIC) return undefined;
  return `${bytes.subarray(ADDRESS_OFFSET, PORT_OFFSET).join('.')}:${bytes.readUInt16BE(PORT_OFFSET)}`;
}
