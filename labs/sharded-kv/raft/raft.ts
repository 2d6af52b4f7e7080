/** Supplies types for `skeleton/main.ts`. In `work/`, your own Raft is at this path. */
export { default } from '../../raft/skeleton/raft.ts';
