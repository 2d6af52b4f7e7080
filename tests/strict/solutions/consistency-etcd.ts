/**
 * The reference of `consistency-etcd`, unchanged. Its functions take no arguments and return before
 * their experiments run, so they can observe no promise of the handout.
 */
export * from '../../../solutions/consistency-etcd/experiments.ts';
