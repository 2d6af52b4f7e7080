/** The types of the outage's nodes, as scenarios see them. */
import type { DatabaseOutputs, MemberOutputs, MemberRpcs } from '../contract.ts';
import type { Database } from '../skeleton/system/database.ts';

/** `propose` and `apply` belong to the student's own Raft, which runs next to the members in F8. */
export interface PartialPartitionContract {
  methods: Pick<Database, 'begin'> & { propose(command: string): unknown };
  rpcs: MemberRpcs;
  outputs: MemberOutputs & DatabaseOutputs & { apply: { readonly command?: unknown } };
  state: { readonly role: string; readonly term: number };
}
