/** This stub only gives `skeleton/program.ts` its types. In `work/`, your own Raft replaces it. */
export { default } from '../../../labs/raft/skeleton/raft.ts';
