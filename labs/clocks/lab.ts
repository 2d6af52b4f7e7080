/** Clocks: the definition of the lab. */

import { defineLab } from 'faultlab';
import { invariants } from './checks/invariants.ts';
import { eventsOf } from './checks/workload.ts';
import { benchmark } from './feedback/benchmark.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { outputFormatters } from './feedback/format.ts';
import { legend } from './feedback/legend.ts';
import { explain } from './feedback/questions.ts';
import { lamport } from './scenarios/a-lamport.ts';
import { vector } from './scenarios/b-vector.ts';
import { hlc } from './scenarios/c-hlc.ts';
import { commitWait } from './scenarios/d-commit-wait.ts';

const clock = ['local', 'send', 'remember'];

export default defineLab({
  slug: 'clocks',
  title: 'Clocks',
  summary: 'What “before” means without a common clock: logical clocks, and what waiting can buy.',
  entry: 'lamport.ts',
  program: 'main.ts',
  given: ['contract.ts', 'link.ts', 'main.ts', 'truetime.ts'],
  methods: {
    l: [...clock, 'sort'],
    m: ['acquire', 'release'],
    v: [...clock, 'compare'],
    b: ['broadcast', 'answerAtOnce'],
    h: [...clock, 'burst'],
    t: ['commit', 'read', 'readAt'],
  },
  randomize: {
    names: ['l', 'm', 'v', 'b', 'h', 't'],
    // The scenarios for hybrid clocks and stores set each wall clock themselves.
    clocksApartMs: { l: 60_000, m: 60_000, v: 60_000, b: 60_000 },
  },
  hours: '4–8',
  legend,
  benchmark,
  outputFormatters,
  explain,
  prepare: (cluster) => void eventsOf(cluster),
  diagnose,
  invariants,
  parts: [
    { id: 'A', title: 'Lamport clocks', scenarios: lamport },
    { id: 'B', title: 'Vector clocks', scenarios: vector },
    { id: 'C', title: 'Hybrid logical clocks', scenarios: hlc },
    { id: 'D', title: 'Commit wait', scenarios: commitWait },
  ],
});
