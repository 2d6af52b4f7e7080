/**
 * The limits of a build. None of a submission's code runs in it, but a few lines can declare so much
 * data that the compiler or the linker would fill the machine.
 */
import { treeGaugeOf } from '../../os/process-memory.ts';

/** For `go` and all that it starts, together. */
export const BUILD_MIB_MAX = 700;
/** Go starts no more compilers and linkers at a time, so the memory does not grow with the cores. */
export const BUILD_TOOLS_MAX = 2;

const POLL_INTERVAL_MS = 20;

/** Ends the processes of a build when they reach the limit of memory, and says whether they did. */
export async function limitMemory<Result>(
  build: PromiseLike<Result> & { readonly pid?: number | undefined },
): Promise<Result & { readonly isOutOfMemory: boolean }> {
  const listTree = build.pid === undefined ? () => [] : treeGaugeOf(build.pid);
  let isOutOfMemory = false;
  using _ = setInterval(() => {
    const tree = listTree();
    if (tree.reduce((sum, { bytes }) => sum + bytes, 0) <= BUILD_MIB_MAX * 2 ** 20) return;
    isOutOfMemory = true;
    for (const { pid } of tree) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch {
        // It has ended with its parent.
      }
    }
  }, POLL_INTERVAL_MS);
  return { ...(await build), isOutOfMemory };
}
