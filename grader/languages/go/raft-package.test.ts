/** Tests of how a solution of the Raft lab becomes a package. */

import { expect, test } from 'vitest';
import { raftAsPackage } from './raft-package.ts';

test('the program becomes a package, which finds its own packages and the library', () => {
  const files = raftAsPackage(
    new Map([
      ['raft.go', '// Mine.\npackage main\nimport ("lab/faultlab"; l "lab/log"; "lab/raft")'],
      ['log/log.go', 'package log'],
      ['raft/raft.go', 'package raft\nimport "lab/faultlab/mit"'],
    ]),
  );
  expect(Object.fromEntries(files)).toMatchObject({
    'raft.go': '// Mine.\npackage raft\nimport ("lab/faultlab"; l "lab/raft/log"; "lab/raft/raft")',
    'raft/raft.go': 'package raft\nimport "lab/faultlab/mit"',
  });
});
