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
import { type Endpoint, type Json, post, ResponseStream } from './gateway.ts';
import * as wire from './wire.ts';

/** For requests that rewrite the database. */
const SLOW_CALL_OPTIONS: CallOptions = { withinMs: 30_000 };

export function createClient(endpoint: Endpoint): EtcdClient {
  const read = async (keys: Json, options: ReadOptions = {}): Promise<Listing> => {
    const { serializable, revision } = options;
    const response = await post(endpoint, 'kv/range', { ...keys, serializable, revision }, options);
    return {
      revision: wire.revisionOf(response),
      entries: (response.kvs ?? []).map(wire.decodeEntry),
    };
  };
  return {
    get: async (key, options) => (await read({ key: wire.encode(key) }, options)).entries[0],
    range: async (prefix, options) => read(wire.encodePrefixRange(prefix), options),
    async put(key, value, options) {
      return wire.revisionOf(
        await post(endpoint, 'kv/put', wire.encodePut(key, value, options?.lease), options),
      );
    },
    async delete(key, options) {
      return (
        Number(
          (await post(endpoint, 'kv/deleterange', { key: wire.encode(key) }, options)).deleted,
        ) > 0
      );
    },
    async txn({ compare, success }, options) {
      const body = {
        compare: compare.map(wire.encodeComparison),
        success: success.map(wire.encodeChange),
      };
      const response = await post(endpoint, 'kv/txn', body, options);
      return { succeeded: response.succeeded ?? false, revision: wire.revisionOf(response) };
    },
    watch: (prefix, options) => watch(endpoint, prefix, options),
    grant: async (TTL, options) =>
      wire.decodeId((await post(endpoint, 'lease/grant', { TTL }, options)).ID),
    async keepAlive(lease, options) {
      return Number(
        (await post(endpoint, 'lease/keepalive', { ID: wire.encodeId(lease) }, options)).TTL ?? 0,
      );
    },
    async revoke(lease, options) {
      await post(endpoint, 'lease/revoke', { ID: wire.encodeId(lease) }, options);
    },
  };
}

async function watch(
  endpoint: Endpoint,
  prefix: string,
  options: WatchOptions = {},
): Promise<Watch> {
  const body = {
    create_request: { ...wire.encodePrefixRange(prefix), start_revision: options.fromRevision },
  };
  const headers = options.requireLeader ? { 'Grpc-Metadata-hasleader': 'true' } : {};
  const responses = new ResponseStream(endpoint, 'watch', body, headers);
  const decodeEvents = ({ canceled, compact_revision, cancel_reason, events = [] }: Json = {}) => {
    if (!canceled) return events.map(wire.decodeEvent);
    if (compact_revision === undefined)
      throw responses.fail('unavailable', `the watch was cancelled: ${cancel_reason}`);
    throw responses.fail('compacted', `all before revision ${compact_revision} has been compacted`);
  };
  // The first response only confirms that the watch was created.
  decodeEvents(await responses.next(options));
  return {
    next: async (pollOptions) => decodeEvents(await responses.poll(pollOptions)),
    close: async () => responses.close(),
  };
}

export function createAdminClient(endpoint: Endpoint): EtcdAdmin {
  const send = async (path: string, body: Json, options?: CallOptions) => {
    await post(endpoint, path, body, options);
  };
  return {
    status: async (options) =>
      wire.decodeStatus(await post(endpoint, 'maintenance/status', {}, options)),
    members: async () =>
      (await post(endpoint, 'cluster/member/list', {})).members.map(wire.decodeMember),
    async addMember(peerUrl, { isLearner = false } = {}) {
      return wire.decodeMember(
        (await post(endpoint, 'cluster/member/add', { peerURLs: [peerUrl], isLearner })).member,
      );
    },
    promoteMember: async (id) => send('cluster/member/promote', { ID: wire.encodeId(id) }),
    removeMember: async (id) => send('cluster/member/remove', { ID: wire.encodeId(id) }),
    compact: (revision) => send('kv/compaction', { revision, physical: true }, SLOW_CALL_OPTIONS),
    defragment: () => send('maintenance/defragment', {}, SLOW_CALL_OPTIONS),
    async disarm() {
      const { alarms = [] } = await post(endpoint, 'maintenance/alarm', { action: 'GET' });
      for (const alarm of alarms)
        await send('maintenance/alarm', { ...alarm, action: 'DEACTIVATE' });
    },
  };
}
