/** Kafka knows a node by a number: that in its name. */

export const idOf = (name: string): number => Number(name.slice(1));
export const nameOf = (id: number): string => `n${id}`;

/** After the size, the kind, the version and the number of a request comes the client's id, behind its length. */
const CLIENT_ID_AT = 14;

/** Recognises a node by the beginning of a request that it sends as a voter, a follower or a broker. */
export function senderOf(request: Buffer): string | undefined {
  if (request.length < CLIENT_ID_AT) return undefined;
  const end = CLIENT_ID_AT + request.readUInt16BE(CLIENT_ID_AT - 2);
  if (end > request.length) return undefined;
  const id = /^(?:raft-client-|broker-)?(\d+)(?:$|-)/.exec(
    request.toString('latin1', CLIENT_ID_AT, end),
  )?.[1];
  return id && nameOf(Number(id));
}
