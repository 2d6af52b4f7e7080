/** Options of Node for a process that simulates: workers, tests and benchmarks. They change its speed, and no run. */
export const SIMULATION_FLAGS: readonly string[] = [
  // Nearly all of what a run allocates dies with its event: a larger nursery saves a tenth of all time.
  '--max-semi-space-size=32',
  // Each core has a worker, so further threads for garbage only wait for each other.
  '--no-parallel-scavenge',
  // A worker lives for seconds: learning about its code from the first call on saves it a tenth.
  '--no-lazy-feedback-allocation',
  // A third of those seconds would go into compiling, mostly the same few functions into each of their callers.
  '--max-inlined-bytecode-size-cumulative=150',
  // See drain.ts.
  '--experimental-vm-modules',
  '--disable-warning=ExperimentalWarning',
];
