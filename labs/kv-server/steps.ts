/** The steps of each part. The handout has a section for each. */
import type { PartStep } from 'faultlab';

export const steps = {
  A: [{ title: 'Keep values with versions', scenarios: ['A1', 'A2', 'A3'] }],
  B: [
    { title: 'Retry, and admit what you cannot know', scenarios: ['B2', 'B3', 'B8', 'B1'] },
    { title: 'Reckon with requests that come late', scenarios: ['B4', 'B9', 'B10'] },
    {
      title: 'Be patient with a slow or absent server',
      kind: 'hardening',
      scenarios: ['B7', 'B11'],
    },
  ],
  C: [
    { title: 'Take the lock, and give it back', scenarios: ['C1', 'C9', 'C8'] },
    { title: 'Find out what became of a maybe', scenarios: ['C2', 'C3', 'C10', 'C11'] },
    { title: 'Wait politely, and get your turn', kind: 'hardening', scenarios: ['C12', 'C6'] },
  ],
  D: [
    { title: 'Give each holder a higher token', scenarios: ['D1'] },
    { title: 'Take over from a silent holder', scenarios: ['D2', 'D3', 'D7'] },
    { title: 'Fence off the old holder', scenarios: ['D9', 'D4', 'D5'] },
    { title: 'Claim no lease on a maybe', scenarios: ['D8', 'D10'] },
    { title: 'Wait for a lease without flooding', kind: 'hardening', scenarios: ['D12'] },
  ],
} satisfies Record<string, readonly PartStep[]>;
