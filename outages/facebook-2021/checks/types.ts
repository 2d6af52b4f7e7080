/** The types of the outage's nodes, as scenarios see them. */
import type { Cluster } from 'faultlab';
import type { DataCentreRpcs, SiteOutputs, SiteRpcs } from '../contract.ts';

export interface BackboneContract {
  rpcs: DataCentreRpcs & SiteRpcs;
  outputs: SiteOutputs;
}

export type BackboneCluster = Cluster<BackboneContract>;
