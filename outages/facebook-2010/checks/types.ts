/** The types of the outage's nodes, as scenarios see them. */
import type { CacheOutputs, CacheRpcs, StoreRpcs, WebOutputs } from '../contract.ts';
import type { CacheServer } from '../skeleton/system/cache.ts';
import type { Database } from '../skeleton/system/database.ts';
import type { WebServer } from '../skeleton/system/web.ts';

export interface CacheRepairContract {
  methods: Pick<WebServer, 'begin' | 'visitors'> &
    Pick<CacheServer, 'put'> &
    Pick<Database, 'configure' | 'publish'>;
  rpcs: CacheRpcs & StoreRpcs;
  outputs: WebOutputs & CacheOutputs;
}
