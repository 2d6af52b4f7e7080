/** Between the values of `faultlab/etcd` and the messages of etcd's gateway. Pure. */
import { ServerError } from '../../common.ts';
import type { Change, Comparison, Entry, Member, Status, WatchEvent } from './api.ts';
import type { Json } from './gateway.ts';

export function encode(text: string): string {
  if (typeof text === 'string') return Buffer.from(text).toString('base64');
  throw new ServerError(`keys and values are texts, and ${JSON.stringify(text)} is none`);
}

const decode = (coded = '') => Buffer.from(coded, 'base64').toString();

export const hexOf = (decimal: string): string => BigInt(decimal).toString(16);

export function decimalOf(id: string): string {
  if (/^[0-9a-f]{1,16}$/i.test(id)) return BigInt(`0x${id}`).toString();
  throw new ServerError(
    `${JSON.stringify(id)} is no id of a member or a lease: those look like 8e9e05c52164694d`,
  );
}

/** All keys that begin with a prefix. UTF-8 has no byte 255, so the last byte can always grow. */
export function keysOf(prefix: string): Json {
  if (prefix === '') return { key: encode('\0'), range_end: encode('\0') };
  const key = encode(prefix);
  const end = Buffer.from(prefix);
  end[end.length - 1] = (end.at(-1) ?? 0) + 1;
  return { key, range_end: end.toString('base64') };
}

export function putOf(key: string, value: string, lease: string | undefined): Json {
  return { key: encode(key), value: encode(value), lease: lease && decimalOf(lease) };
}

export function changeOf(change: Change): Json {
  if ('put' in change) return { request_put: putOf(change.put, change.value, change.lease) };
  return { request_delete_range: { key: encode(change.delete) } };
}

export function comparisonOf(wanted: Comparison): Json {
  const key = encode(wanted.key);
  if ('value' in wanted) return { key, target: 'VALUE', value: encode(wanted.value) };
  if ('modRevision' in wanted) return { key, target: 'MOD', mod_revision: wanted.modRevision };
  if ('createRevision' in wanted)
    return { key, target: 'CREATE', create_revision: wanted.createRevision };
  throw new ServerError(
    `${JSON.stringify(wanted)} compares nothing: give value, createRevision or modRevision`,
  );
}

export const revisionOf = (answer: Json): number => Number(answer.header?.revision ?? 0);

export const entryOf = (kv: Json): Entry => ({
  key: decode(kv.key),
  value: decode(kv.value),
  createRevision: Number(kv.create_revision),
  modRevision: Number(kv.mod_revision),
  lease: kv.lease && hexOf(kv.lease),
});

export const eventOf = ({ type, kv }: Json): WatchEvent => ({
  type: type === 'DELETE' ? 'delete' : 'put',
  key: decode(kv.key),
  value: decode(kv.value),
  revision: Number(kv.mod_revision),
});

export const memberOf = ({ ID, name = '', peerURLs, isLearner = false }: Json): Member => ({
  id: hexOf(ID),
  name,
  peerUrl: peerURLs[0],
  isLearner,
});

export const statusOf = (answer: Json): Status => ({
  id: hexOf(answer.header.member_id),
  leader: answer.leader && hexOf(answer.leader),
  isLearner: answer.isLearner ?? false,
  term: Number(answer.raftTerm ?? 0),
  raftIndex: Number(answer.raftIndex ?? 0),
  revision: revisionOf(answer),
  dbBytes: Number(answer.dbSize ?? 0),
  dbBytesInUse: Number(answer.dbSizeInUse ?? 0),
  alarms: [...new Set(String(answer.errors).match(/NOSPACE|CORRUPT/g))],
});
