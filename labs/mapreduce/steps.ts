/** The path through each part. Each step is a section of the handout. */

import type { Part } from 'faultlab';

export const STEPS = {
  A: [
    { title: 'Run the maps, then the reduces', scenarios: ['A1', 'A2'] },
    { title: 'Keep every worker busy', scenarios: ['A3', 'A6', 'A5'] },
    { title: 'Stay quiet when idle', kind: 'hardening', scenarios: ['A4'] },
  ],
  B: [
    { title: 'Run lost work again', scenarios: ['B1', 'B3'] },
    { title: 'Crash at every point', scenarios: ['B2', 'B4', 'B8'] },
    { title: 'Repeat a call that gets no reply', scenarios: ['B5'] },
    { title: 'Lose many map tasks at once', scenarios: ['B11', 'B10'] },
    { title: 'Finish under random faults', scenarios: ['B7'] },
    { title: 'Clean up after a job', kind: 'hardening', scenarios: ['B6'] },
    { title: 'Return to normal after an outage', kind: 'hardening', scenarios: ['B9', 'B12'] },
  ],
  C: [
    { title: 'Let the coordinator name the output', scenarios: ['C1', 'C8'] },
    { title: 'Expect a message to arrive late', scenarios: ['C5', 'C7'] },
    { title: 'Race a straggler', scenarios: ['C2', 'C3'] },
    { title: 'Stay exact under random faults', scenarios: ['C6'] },
    { title: 'Back up only what is slow', kind: 'hardening', scenarios: ['C4'] },
    { title: 'Return to normal after pauses', kind: 'hardening', scenarios: ['C9'] },
  ],
  D: [
    { title: 'Keep a journal', scenarios: ['D3', 'D1', 'D2'] },
    { title: 'Write first, then act', scenarios: ['D6', 'D5', 'D7', 'D9', 'D10'] },
    { title: 'Restart under random faults', scenarios: ['D4'] },
    { title: 'Return to normal after anything', kind: 'hardening', scenarios: ['D8'] },
  ],
} satisfies Record<string, Part['steps']>;
