// Runs the build in dist/. In a checkout it first rebuilds if a source is newer; an installed
// package is never rebuilt. This is the only file that ends the process; all others return an exit
// code.
import { existsSync } from 'node:fs';
import { isStale } from './stale.mjs';

const MAIN = new URL('../dist/cli/main.js', import.meta.url);

/** Errors that mean this user may not write. Then the last build is used. */
const READ_ONLY_ERROR_CODES = ['EACCES', 'EPERM', 'EROFS'];

async function run() {
  if (isStale()) {
    const { build } = await import('../scripts/build.mjs');
    try {
      await build();
    } catch (error) {
      if (!READ_ONLY_ERROR_CODES.includes(error.code) || !existsSync(MAIN)) {
        process.stderr.write(`lab: the grader's own sources do not compile: ${error.message}\n`);
        return 3;
      }
    }
  }
  const { main } = await import(MAIN.href);
  return main(process.argv.slice(2));
}

function reportInternalError(error) {
  const text = String(error?.message ?? error).split('\n')[0];
  const missingPackage = /^Cannot find package '([^']+)'/.exec(text)?.[1];
  process.stderr.write(
    missingPackage === undefined
      ? `lab: ${text} – this is a fault in the grader or the machine, not in your code (DEBUG=1 says where)\n`
      : `lab: the package ${missingPackage} is not installed\n  do: npm ci\n`,
  );
  if (process.env.DEBUG) process.stderr.write(`${error?.stack ?? error}\n`);
  return 3;
}

/** Ends the process once everything that was printed has been written out. */
function flushAndExit(code) {
  process.stderr.write('', () => process.stdout.write('', () => process.exit(code)));
}

/** The exit code of these commands is a verdict, so they go on when their output is closed. */
const VERDICT_COMMANDS = ['check-history', 'grade', 'tla'];

// `lab … | head` closes the pipe early; that is not a fault.
process.stdout.on('error', (error) => {
  if (error.code !== 'EPIPE') process.exit(3);
  if (!VERDICT_COMMANDS.includes(process.argv[2])) process.exit(0);
});
process.on('uncaughtException', (error) => flushAndExit(reportInternalError(error)));

flushAndExit(await run().catch(reportInternalError));
