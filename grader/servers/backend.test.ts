/** The choice of a backend, and the script that installs systems. Needs no server. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { chooseBackend } from './backend.ts';
import { type Installable, installScript } from './install-script.ts';

const working = (name: string, capabilities: string[]) => async () => ({
  name,
  capabilities: new Set(capabilities),
});
const broken = () => Promise.reject(new Error('not installed'));

test.each([
  [[], 'local'],
  [['disk-limit'], 'containers'],
  [['what none has'], 'local'],
])('a lab that requires %j gets the backend %s', async (requires, name) => {
  const backends = {
    embedded: broken,
    local: working('local', []),
    containers: working('containers', ['disk-limit']),
  };
  expect(await chooseBackend({ title: 'DB', backends }, requires)).toMatchObject({ name });
});

test('without a working backend, the problem of each is named', async () => {
  await expect(
    chooseBackend({ title: 'DB', backends: { a: broken, b: broken } }, []),
  ).rejects.toThrow('no DB to run this lab on. a: not installed; b: not installed');
});

/** Runs the script with stand-ins for all programs, and returns their calls. */
function callsOf(wanted: readonly Installable[], candidate = '15+248'): string[] {
  const bin = mkdtempSync(join(tmpdir(), 'faultlab-install-'));
  onTestFinished(() => rmSync(bin, { recursive: true }));
  const programs = {
    // It reads its input, as the real one may.
    'apt-get': 'read -r _ || true; echo "$*"',
    'apt-cache': `echo "  Candidate: ${candidate}"`,
    sed: 'PATH=/usr/bin:/bin exec sed "$@"',
    'add-repository': 'echo repository',
    grep: 'test "$2" = ID=debian || PATH=/usr/bin:/bin exec grep "$@"',
    sh: '',
  };
  for (const [name, body] of Object.entries(programs))
    writeFileSync(join(bin, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  const input = installScript(wanted)
    .join('\n')
    .replace(/\S+apt\.postgresql\.org\.sh/, 'add-repository')
    .replaceAll(/ > \/etc\/apt\/\S+/g, '');
  const output = execFileSync('/bin/sh', { input, env: { PATH: bin }, encoding: 'utf8' });
  return output.replaceAll(' --yes --no-install-recommends', '').split('\n').filter(Boolean);
}

test('the script installs each system once, and does nothing if none is wanted', () => {
  expect(callsOf([])).toEqual([]);
  expect(callsOf(['redis', 'postgres', 'redis-cluster', 'postgres-image', 'etcd'])).toEqual([
    'update',
    'install redis-server',
    'install postgresql',
    'install etcd-server etcd-client',
  ]);
});

test('where the distribution has PostgreSQL 14, the script adds the repository of its makers', () => {
  expect(callsOf(['postgres'], '14+238').slice(-2)).toEqual(['repository', 'install postgresql']);
});

test('only a Debian without Java 17 gets it from Debian 12', () => {
  expect(callsOf(['cassandra'], '(none)').join()).toMatch(
    /openjdk-17-\*.*debian bookworm main.*update,install openjdk-17-jre-headless/,
  );
  expect(callsOf(['cassandra'], '17.0.21').join()).not.toContain('bookworm');
});
