/** What `lab steer clocks` offers. The drift of clocks is bounded, so time passes for all at once. */
import type { Steering } from 'faultlab';

const CLOCKS = ['l', 'v', 'h'];

export const steering: Steering = {
  operations: {
    local: { of: CLOCKS, input: { kind: 'local', events: 1 } },
    send: { of: CLOCKS, input: { kind: 'send', events: 1 } },
    acquire: { of: ['m'], input: { turns: 1, slowLinkMs: 0 } },
    broadcast: { of: ['b'], input: { text: 'new', answers: 0, slowLinkMs: 0 } },
  },
};
