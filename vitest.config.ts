import { defineConfig } from 'vitest/config';
import { SIMULATION_FLAGS } from './grader/realm/flags.ts';

export default defineConfig({
  // 'faultlab' is the sources here, not what was last compiled of them.
  ssr: {
    resolve: { conditions: ['@faultlab/source', 'module', 'node', 'development|production'] },
  },
  test: {
    execArgv: [...SIMULATION_FLAGS],
    setupFiles: ['grader/testing/setup.ts'],
    // For what hangs. What is only slow, on a machine that is busy, is right all the same.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    tags: [{ name: 'long', description: 'left out by npm test, run by npm run test:long' }],
    // Commands to paste read the same however the tests were started.
    env: { npm_command: '' },
  },
});
