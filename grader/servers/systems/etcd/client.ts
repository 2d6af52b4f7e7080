/** The requests of `faultlab/etcd`, sent to one member. */
import type {
  CallOptions,
  EtcdAdmin,
  EtcdClient,
  Listing,
  ReadOptions,
  Watch,
  WatchOptions,
} from './api.ts';
import { Answers, type Endpoint, type Json, post } from './gateway.ts';
import * as wire from './wire.ts';

/** For what rewrites a database. */
const SLOW: CallOptions = { withinMs: 30_000 };

export function clientOf(at: Endpoint): EtcdClient {
  const read = async (keys: Json, options: ReadOptions = {}): Promise<Listing> => {
    const { serializable, revision } = options;
    const answer = await post(at, 'kv/range', { ...keys, serializable, revision }, options);
    return { revision: wire.revisionOf(answer), entries: (answer.kvs ?? []).map(wire.entryOf) };
  };
  return {
    get: async (key, options) => (await read({ key: wire.encode(key) }, options)).entries[0],
    range: async (prefix, options) => read(wire.keysOf(prefix), options),
    async put(key, value, options) {
      return wire.revisionOf(
        await post(at, 'kv/put', wire.putOf(key, value, options?.lease), options),
      );
    },
    async delete(key, options) {
      return (
        Number((await post(at, 'kv/deleterange', { key: wire.encode(key) }, options)).deleted) > 0
      );
    },
    async txn({ compare, success }, options) {
      const body = { compare: compare.map(wire.comparisonOf), success: success.map(wire.changeOf) };
      const answer = await post(at, 'kv/txn', body, options);
      return { succeeded: answer.succeeded ?? false, revision: wire.revisionOf(answer) };
    },
    watch: (prefix, options) => watch(at, prefix, options),
    grant: async (TTL, options) => wire.hexOf((await post(at, 'lease/grant', { TTL }, options)).ID),
    async keepAlive(lease, options) {
      return Number(
        (await post(at, 'lease/keepalive', { ID: wire.decimalOf(lease) }, options)).TTL ?? 0,
      );
    },
    async revoke(lease, options) {
      await post(at, 'lease/revoke', { ID: wire.decimalOf(lease) }, options);
    },
  };
}

async function watch(at: Endpoint, prefix: string, options: WatchOptions = {}): Promise<Watch> {
  const body = { create_request: { ...wire.keysOf(prefix), start_revision: options.fromRevision } };
  const headers = options.requireLeader ? { 'Grpc-Metadata-hasleader': 'true' } : {};
  const answers = new Answers(at, 'watch', body, headers);
  const eventsIn = ({ canceled, compact_revision, cancel_reason, events = [] }: Json = {}) => {
    if (!canceled) return events.map(wire.eventOf);
    if (compact_revision === undefined)
      throw answers.fail('unavailable', `the watch was cancelled: ${cancel_reason}`);
    throw answers.fail('compacted', `all before revision ${compact_revision} has been compacted`);
  };
  // The first answer says only whether the watch exists.
  eventsIn(await answers.next(options));
  return {
    next: async (wait) => eventsIn(await answers.poll(wait)),
    close: async () => answers.close(),
  };
}

export function adminOf(at: Endpoint): EtcdAdmin {
  const order = async (path: string, body: Json, options?: CallOptions) => {
    await post(at, path, body, options);
  };
  return {
    status: async (options) => wire.statusOf(await post(at, 'maintenance/status', {}, options)),
    members: async () => (await post(at, 'cluster/member/list', {})).members.map(wire.memberOf),
    async addMember(peerUrl, { isLearner = false } = {}) {
      return wire.memberOf(
        (await post(at, 'cluster/member/add', { peerURLs: [peerUrl], isLearner })).member,
      );
    },
    promoteMember: async (id) => order('cluster/member/promote', { ID: wire.decimalOf(id) }),
    removeMember: async (id) => order('cluster/member/remove', { ID: wire.decimalOf(id) }),
    compact: (revision) => order('kv/compaction', { revision, physical: true }, SLOW),
    defragment: () => order('maintenance/defragment', {}, SLOW),
    async disarm() {
      const { alarms = [] } = await post(at, 'maintenance/alarm', { action: 'GET' });
      for (const alarm of alarms)
        await order('maintenance/alarm', { ...alarm, action: 'DEACTIVATE' });
    },
  };
}
