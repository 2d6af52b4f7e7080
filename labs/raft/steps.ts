/** The path through each part. Each step is a section of the handout. */

import type { Part } from 'faultlab';

export const STEPS = {
  A: [
    { title: 'Elect a leader, and keep it', minutes: [120, 180], scenarios: ['A1', 'A2'] },
    {
      title: 'Replace a lost leader',
      minutes: [45, 75],
      scenarios: ['A3', 'A4', 'A5', 'A12', 'A11'],
    },
    { title: 'Distrust messages from the past', minutes: [30, 45], scenarios: ['A7', 'A9', 'A10'] },
    { title: 'Elect under random faults', minutes: [15, 45], scenarios: ['A13'] },
    { title: 'Stay quiet when idle', minutes: [15, 30], kind: 'hardening', scenarios: ['A14'] },
  ],
  B: [
    { title: 'Replicate, commit, apply', minutes: [120, 180], scenarios: ['B1'] },
    { title: 'Repair the log of a follower', minutes: [45, 75], scenarios: ['B5'] },
    {
      title: 'Vote only for an up-to-date log',
      minutes: [30, 45],
      scenarios: ['B7', 'B2', 'B3', 'B14'],
    },
    { title: 'Count only entries of your own term', minutes: [30, 45], scenarios: ['B4'] },
    {
      title: 'Believe only what a message proves',
      minutes: [45, 75],
      scenarios: ['B11', 'B8', 'B17', 'B10', 'B19'],
    },
    { title: 'Replicate under random faults', minutes: [30, 90], scenarios: ['B22', 'B23'] },
    {
      title: 'Send a command at once, and only once',
      minutes: [75, 120],
      kind: 'hardening',
      scenarios: ['B13', 'B9'],
    },
    {
      title: 'Step back a term at a time',
      minutes: [60, 90],
      kind: 'hardening',
      scenarios: ['B6'],
    },
    {
      title: 'Limit the size of a message',
      minutes: [60, 90],
      kind: 'hardening',
      scenarios: ['B15', 'B20', 'B21'],
    },
    { title: 'Lead a cluster of one', minutes: [15, 30], kind: 'hardening', scenarios: ['B16'] },
  ],
  C: [
    { title: 'Write first, then answer', minutes: [90, 120], scenarios: ['C1', 'C2', 'C5', 'C14'] },
    { title: 'Survive a crash in the middle of a write', minutes: [30, 45], scenarios: ['C6'] },
    {
      title: 'Count yourself only once it is written',
      minutes: [45, 75],
      scenarios: ['C3', 'C10', 'C11', 'C12', 'C17'],
    },
    { title: 'Crash at random', minutes: [30, 90], scenarios: ['C18', 'C20', 'C21'] },
    { title: 'Keep up with a slow disk', minutes: [45, 60], kind: 'hardening', scenarios: ['C22'] },
    {
      title: 'Stop when fsync fails',
      minutes: [45, 75],
      kind: 'hardening',
      scenarios: ['C7', 'C19', 'C23'],
    },
    { title: 'Lose power alone', minutes: [10, 15], kind: 'hardening', scenarios: ['C24'] },
  ],
  D: [
    { title: 'Cut the log at a snapshot', minutes: [90, 150], scenarios: ['D3'] },
    {
      title: 'Send the snapshot to a follower',
      minutes: [75, 120],
      scenarios: ['D10', 'D1', 'D9'],
    },
    {
      title: 'Fit a snapshot to the log',
      minutes: [45, 75],
      scenarios: ['D7', 'D8', 'D4', 'D11', 'D12'],
    },
    {
      title: 'Take snapshots under random faults',
      minutes: [30, 90],
      scenarios: ['D5', 'D14', 'D15'],
    },
    { title: 'Send a snapshot once', minutes: [30, 45], kind: 'hardening', scenarios: ['D2'] },
    {
      title: 'Stop when a snapshot cannot be saved',
      minutes: [10, 15],
      kind: 'hardening',
      scenarios: ['D13'],
    },
  ],
  E: [
    { title: 'Ask before you raise the term', minutes: [60, 90], scenarios: ['E8', 'E9'] },
    { title: 'Stand by a leader that you hear', minutes: [15, 30], scenarios: ['E3', 'E11', 'E1'] },
    { title: 'Resign when nobody answers', minutes: [30, 60], scenarios: ['E2'] },
    { title: 'Read without writing', minutes: [90, 120], scenarios: ['E4', 'E5', 'E6', 'E14'] },
    { title: 'Read under random faults', minutes: [30, 60], scenarios: ['E13', 'E15'] },
    { title: 'Read in a cluster of one', minutes: [10, 15], kind: 'hardening', scenarios: ['E10'] },
  ],
} satisfies Record<string, Part['steps']>;
