/** The steps of each part, in the order of the handout. */
import type { Part } from 'faultlab';

export const steps = {
  A: [
    {
      title: 'Send each request through the log',
      minutes: [90, 150],
      scenarios: ['A1', 'A2', 'A7', 'A8'],
    },
    { title: 'Answer only for your own entry', minutes: [30, 60], scenarios: ['A5', 'A9'] },
    {
      title: 'Be quick, and spare the servers',
      minutes: [30, 60],
      kind: 'hardening',
      scenarios: ['A4', 'A3', 'A6'],
    },
  ],
  B: [
    {
      title: 'Remember the last answer',
      minutes: [60, 90],
      scenarios: ['B1', 'B2', 'B9', 'B11', 'B3', 'B6'],
    },
    {
      title: 'Ignore copies that come late',
      minutes: [15, 45],
      scenarios: ['B5', 'B10', 'B12', 'B15'],
    },
    {
      title: 'Outlive a change of leader',
      minutes: [30, 90],
      scenarios: ['B4', 'B13', 'B14', 'B7', 'B8', 'B16'],
    },
  ],
  C: [
    {
      title: 'Take a snapshot, and restore it',
      minutes: [75, 120],
      scenarios: ['C2', 'C4', 'C3', 'C7', 'C6'],
    },
    { title: 'Take snapshots under random faults', minutes: [15, 30], scenarios: ['C5', 'C8'] },
    { title: 'Keep the disk small', minutes: [15, 30], kind: 'hardening', scenarios: ['C1'] },
  ],
  D: [
    {
      title: 'Read at an index that Raft confirms',
      minutes: [75, 120],
      scenarios: ['D1', 'D2', 'D3', 'D8'],
    },
    {
      title: 'Confirm each read anew',
      minutes: [15, 45],
      scenarios: ['D4', 'D5', 'D7', 'D6', 'D9'],
    },
    {
      title: 'Answer a get without delay',
      minutes: [30, 60],
      kind: 'hardening',
      scenarios: ['D10'],
    },
  ],
} satisfies Record<string, Part['steps']>;
