import { expect, test } from 'vitest';
import { pruneLockfile } from './lockfile.ts';

test('a lockfile keeps what its roots reach, by the rules of Node, with new flags', () => {
  const packages = {
    '': { devDependencies: { app: '1', tool: '1', unused: '1' } },
    'node_modules/app': {
      dev: true,
      dependencies: { '@s/lib': '2' },
      optionalDependencies: { native: '1', shared: '1' },
    },
    'node_modules/app/node_modules/@s/lib': { dev: true, peerDependencies: { peer: '1' } },
    'node_modules/@s/lib': { dev: true },
    'node_modules/native': { dev: true, optional: true },
    'node_modules/peer': { dev: true, peer: true },
    'node_modules/shared': { dev: true },
    'node_modules/tool': {
      dependencies: { shared: '1' },
      peerDependencies: { unused: '1' },
      peerDependenciesMeta: { unused: { optional: true } },
    },
    'node_modules/unused': { dev: true },
  };
  const roots = { dependencies: { app: '1' }, devDependencies: { tool: '1' } };
  const { '': project, ...prunedPackages } = pruneLockfile({ packages }, roots).packages;
  expect(project).toEqual(roots);
  const flags = Object.entries(prunedPackages).map(([folder, entry]) => [
    folder.replace('node_modules/', ''),
    Object.entries(entry).flatMap(([flag, value]) => (value === true ? flag : [])),
  ]);
  expect(Object.fromEntries(flags)).toEqual({
    app: [],
    'app/node_modules/@s/lib': [],
    native: ['optional'],
    peer: [],
    shared: ['devOptional'],
    tool: ['dev'],
  });
});
