/** The types of the outage's nodes, as scenarios see them. */
import type { StoreRpcs, TaskOutputs } from '../contract.ts';
import type { Datastore } from '../skeleton/system/datastore.ts';
import type { Task } from '../skeleton/system/task.ts';

export interface ServiceControlContract {
  methods: Pick<Task, 'begin' | 'kill' | 'policyChanged'> & Pick<Datastore, 'configure' | 'write'>;
  rpcs: StoreRpcs;
  outputs: TaskOutputs;
}
