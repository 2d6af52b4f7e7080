/**
 * Node options for workers, tests and benchmarks that simulate. They affect speed, never results.
 */
export const SIMULATION_FLAGS: readonly string[] = [
  // Nearly all allocations die with their event, so a larger nursery saves a tenth of the time.
  '--max-semi-space-size=16',
  // Each full collection frees the classes of dead incarnations, and V8 then discards the compiled
  // code that refers to them. With its default it would collect twice a second.
  '--initial-old-space-size=96',
  // Without a bound, the heap grows to four times what is alive, and a worker to 300 MB.
  '--heap-growing-percent=50',
  // Each core already has a worker, so extra GC threads would only wait for each other.
  '--no-parallel-scavenge',
  // A worker lives for seconds, so it collects type feedback early. But not from the first call:
  // each drain of a realm's microtasks is the first call of a new function.
  '--invocation-count-for-feedback-allocation=2',
  // A third of the time would go into compiling, mostly into inlining the same few functions.
  '--max-inlined-bytecode-size-cumulative=150',
];
