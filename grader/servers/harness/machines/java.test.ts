/** The messages for a missing or unsuitable Java or distribution. Needs neither. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { findDistribution, findJava } from './java.ts';

const home = mkdtempSync(join(tmpdir(), 'faultlab-java-'));
afterAll(() => rmSync(home, { recursive: true }));

const resultOrMessage = (find: () => unknown) =>
  Promise.resolve()
    .then(find)
    .catch((error: Error) => error.message.replace(home, 'HOME'));

test('Java is found by its version, or the message says what to install', async () => {
  const find = (majorMin: number, env: NodeJS.ProcessEnv) =>
    resultOrMessage(() => findJava({ majorMin }, env));
  expect(await find(17, { PATH: home })).toMatchInlineSnapshot(
    `"no java on this machine: apt-get install openjdk-17-jre-headless, brew install openjdk@17"`,
  );
  expect(await find(17, { JAVA_HOME: home })).toMatchInlineSnapshot(
    `"JAVA_HOME is HOME, which has no bin/java in it"`,
  );
  mkdirSync(join(home, 'bin'));
  const script = `#!/bin/sh\necho 'openjdk version "1.8.0_402"' >&2\n`;
  writeFileSync(join(home, 'bin', 'java'), script, { mode: 0o755 });
  expect(await find(17, { JAVA_HOME: home })).toMatchInlineSnapshot(
    `"HOME/bin/java is Java 8; the labs need 17 or newer: apt-get install openjdk-17-jre-headless, brew install openjdk@17, and set JAVA_HOME"`,
  );
  expect(await find(8, { PATH: join(home, 'bin') })).toMatchObject({ major: 8 });
});

test('a distribution is recognised by the jar of its server', async () => {
  const search = {
    variable: 'X_HOME',
    jarsIn: 'libs',
    mainJar: /^x-(.*)\.jar$/,
    installHint: 'get it',
  };
  const find = (versionMin: string, X_HOME = home) =>
    resultOrMessage(() => findDistribution({ ...search, versionMin }, { X_HOME }));
  expect(await find('4.9', '')).toMatchInlineSnapshot(`"X_HOME is not set: get it"`);
  expect(await find('4.9')).toMatchInlineSnapshot(
    `"X_HOME is HOME, which has no jar of the server in libs/: get it"`,
  );
  const jar = join(home, 'libs', 'x-4.10.jar');
  mkdirSync(join(home, 'libs'));
  for (const file of [jar, `${jar}.asc`]) writeFileSync(file, '');
  expect(await find('5.0')).toMatchInlineSnapshot(
    `"X_HOME has version 4.10; the labs need 5.0 or newer: get it"`,
  );
  expect(await find('4.9')).toEqual({ home, version: '4.10', jars: [jar] });
});
