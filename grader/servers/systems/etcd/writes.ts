/** Stores a workload's writes as keys. */

import { CLIENTS, type Links } from '../../harness/cluster/links.ts';
import { type WriteResult, type WriteStore, writeResult } from '../../harness/cluster/workload.ts';
import { waitFor } from '../../wait.ts';
import type { EtcdClient, EtcdError } from './api.ts';
import { createClient } from './client.ts';

const PREFIX = 'writes/';
/** A request that is lost in an election is never answered, so the client gives up early. */
const REQUEST_TIMEOUT_MS = 1000;
const AUDIT_TIMEOUT_MS = 30_000;

const acknowledged = (): WriteResult => writeResult('ok');

function resultOfError({ code, message }: EtcdError): WriteResult {
  return writeResult(code === 'unreachable' || code === 'refused' ? 'fail' : 'unknown', message);
}

export function createWriteStore(
  links: Links,
  findClient: (name: string) => EtcdClient,
): WriteStore {
  return {
    async connect(name) {
      const { put } = createClient({ name, address: links.address(CLIENTS, name) });
      return {
        write: ({ id }, body) =>
          put(`${PREFIX}${id}`, body, { withinMs: REQUEST_TIMEOUT_MS }).then(
            acknowledged,
            resultOfError,
          ),
        // Each request has a connection of its own.
        isLost: () => false,
        async close() {},
      };
    },
    async read(name) {
      // Retry, because a read fails when the leader changes, which says nothing about the writes.
      let lastError = '';
      const read = () =>
        findClient(name)
          .range(PREFIX)
          .catch(({ message }: EtcdError) => {
            lastError = message;
            return undefined;
          });
      const { entries } = await waitFor(`${name} to answer a read`, read, {
        withinMs: AUDIT_TIMEOUT_MS,
        everyMs: 200,
        seen: () => lastError,
      });
      return entries.map(({ key }) => Number(key.slice(PREFIX.length)));
    },
  };
}
