/** The types of the outage's nodes, as scenarios see them. */
import type { Cluster } from 'faultlab';
import type { BillingRpcs, GatewayOutputs, JournalOutputs, StoreOutputs } from '../contract.ts';
import type { Journal } from '../skeleton/system/journal.ts';
import type { BalanceStore } from '../skeleton/system/store.ts';

export interface BillingContract {
  methods: Pick<Journal, 'record'> & Pick<BalanceStore, 'begin' | 'dump' | 'restart' | 'balances'>;
  rpcs: BillingRpcs;
  outputs: JournalOutputs & StoreOutputs & GatewayOutputs;
}

export type BillingCluster = Cluster<BillingContract>;
