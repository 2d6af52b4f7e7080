/** The types of the outage's nodes, as scenarios see them. */
import type { Cluster } from 'faultlab';
import type { AppOutputs, DatabaseOutputs, DatabaseRpcs } from '../contract.ts';
import type { App } from '../skeleton/system/app.ts';
import type { Controller } from '../skeleton/system/controller.ts';
import type { Database } from '../skeleton/system/database.ts';

export interface RegionFailoverContract {
  methods: Pick<Database, 'writes'> & Pick<Controller, 'repairByHand'> & Pick<App, 'begin'>;
  rpcs: DatabaseRpcs;
  outputs: DatabaseOutputs & AppOutputs;
}

export type RegionCluster = Cluster<RegionFailoverContract>;
