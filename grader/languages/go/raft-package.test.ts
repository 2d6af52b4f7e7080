/** Tests of how a solution of the Raft lab becomes a package. */

import { expect, test } from 'vitest';
import { raftAsPackage } from './raft-package.ts';

const files = raftAsPackage(
  new Map([
    ['go.mod', 'module lab\n'],
    ['faultlab/node.go', 'package faultlab\n'],
    ['raft.go', '// Mine.\n\npackage main\n\nimport ("lab/faultlab"; l "lab/log"; "lab/raft")\n'],
    ['log/log.go', 'package log\n'],
    ['raft/raft.go', 'package raft\n\nimport "lab/faultlab/mit"\n'],
  ]),
);

test('the program becomes a package, which finds its own packages and the library', () => {
  expect(files.get('raft/raft.go')).toBe(
    '// Mine.\n\npackage raft\n\nimport ("lab/faultlab"; l "lab/raft/log"; "lab/raft/raft")\n',
  );
  expect(files.get('raft/raft/raft.go')).toBe('package raft\n\nimport "lab/faultlab/mit"\n');
});

test('the other module keeps its go.mod and its library', () => {
  expect([...files.keys()]).toEqual([
    'raft/raft.go',
    'raft/log/log.go',
    'raft/raft/raft.go',
    'faultlab/replicated/link.go',
  ]);
});
