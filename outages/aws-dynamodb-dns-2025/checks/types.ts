/** The types of the outage's nodes, as scenarios see them. */
import type { DnsOutputs, DnsRpcs } from '../contract.ts';
import type { DnsService } from '../skeleton/system/dns.ts';

export interface DnsRaceContract {
  methods: Pick<DnsService, 'removePlan' | 'repairByHand'>;
  rpcs: DnsRpcs;
  outputs: DnsOutputs;
}
