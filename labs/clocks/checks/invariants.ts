/** The invariants of all parts. Each watches only the nodes whose names begin with its letter. */

import type { Invariant } from 'faultlab';
import { Causality } from './causality.ts';
import { broadcastRules } from './invariants/broadcast.ts';
import { externalConsistency } from './invariants/external-consistency.ts';
import { hlcRules } from './invariants/hlc.ts';
import { lamportRules } from './invariants/lamport.ts';
import { mutexRules } from './invariants/mutex.ts';
import { vectorRules } from './invariants/vector.ts';
import type { ClocksContract } from './types.ts';

/** Creates the invariants for one run. */
export function invariants(): Invariant<ClocksContract>[] {
  const causality = new Causality();
  return [
    {
      name: 'the causal order',
      onSend: (message) => causality.onSend(message),
      onDeliver: (message) => causality.onDeliver(message),
    },
    lamportRules(causality),
    mutexRules(causality),
    vectorRules(causality),
    broadcastRules(),
    hlcRules(causality),
    externalConsistency(),
  ];
}
