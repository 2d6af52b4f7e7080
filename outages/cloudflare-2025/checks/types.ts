/** The types of the outage's nodes, as scenarios see them. */
import type { Cluster } from 'faultlab';
import type { DatabaseRpcs, EdgeOutputs, EdgeRpcs, GeneratorOutputs } from '../contract.ts';
import type { Database } from '../skeleton/system/database.ts';
import type { Edge } from '../skeleton/system/edge.ts';

export interface FeatureFileContract {
  methods: Pick<Edge, 'begin' | 'bots' | 'restart' | 'load'> &
    Pick<Database, 'write' | 'changePermissions'>;
  rpcs: DatabaseRpcs & EdgeRpcs;
  outputs: EdgeOutputs & GeneratorOutputs;
}

export type EdgeCluster = Cluster<FeatureFileContract>;
