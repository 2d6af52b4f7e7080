/** The types of the outage's nodes, as scenarios see them. */
import type { MetadataRpcs, StorageOutputs } from '../contract.ts';
import type { Metadata } from '../skeleton/system/metadata.ts';
import type { StorageServer } from '../skeleton/system/storage.ts';

export interface RetryStormContract {
  methods: Pick<StorageServer, 'begin' | 'networkIsBack'> & Pick<Metadata, 'configure' | 'work'>;
  rpcs: MetadataRpcs;
  outputs: StorageOutputs;
}
