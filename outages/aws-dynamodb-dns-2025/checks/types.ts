/** The types of the outage's nodes, as scenarios see them. */
import type { Cluster } from 'faultlab';
import type { DnsOutputs, DnsRpcs } from '../contract.ts';
import type { DnsService } from '../skeleton/system/dns.ts';

export interface DnsRaceContract {
  methods: Pick<DnsService, 'removePlan' | 'repairByHand'>;
  rpcs: DnsRpcs;
  outputs: DnsOutputs;
}

export type DnsCluster = Cluster<DnsRaceContract>;
