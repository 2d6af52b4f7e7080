/** What `lab steer clocks` offers. Clock drift is bounded, so all clocks advance together. */
import type { Steering } from 'faultlab';

const CLOCK_NODE_KINDS = ['l', 'v', 'h'];

export const steering: Steering = {
  operations: {
    local: { nodeKinds: CLOCK_NODE_KINDS, input: { kind: 'local', events: 1 } },
    send: { nodeKinds: CLOCK_NODE_KINDS, input: { kind: 'send', events: 1 } },
    acquire: { nodeKinds: ['m'], input: { turns: 1, slowLinkMs: 0 } },
    broadcast: { nodeKinds: ['b'], input: { text: 'new', answers: 0, slowLinkMs: 0 } },
  },
};
