/** Runs TLC on a small model, for comparisons. `TLA2TOOLS_JAR` is its class path. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ModelSources } from '../model.ts';
import { parseMessages, type TlcMessage } from '../tlc/messages.ts';

/** @param folder receives all files, and serves as TLC's home */
export function javaArguments(folder: string): string[] {
  // Without this file, TLC looks for a server to send usage statistics to.
  mkdirSync(join(folder, '.tlaplus'), { recursive: true });
  writeFileSync(join(folder, '.tlaplus', 'esc.txt'), 'NO_STATISTICS\n');
  return [
    `-Duser.home=${folder}`,
    `-Djava.io.tmpdir=${folder}`,
    '-Duser.language=en',
    '-cp',
    process.env.TLA2TOOLS_JAR ?? '',
    'tlc2.TLC',
    '-noGenerateSpecTE',
    '-workers',
    '1',
    '-metadir',
    join(folder, 'states'),
  ];
}

/** @param library the folder of the modules that the specification extends */
export function runTlc({ specification, config }: ModelSources, library = '.'): TlcMessage[] {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-tlc-'));
  try {
    for (const { name, text } of [specification, config]) writeFileSync(join(folder, name), text);
    // The models are tiny, so JVM startup dominates the running time.
    const fastStartupFlags = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx256m'];
    const { stdout, error } = spawnSync(
      'java',
      [
        ...fastStartupFlags,
        `-DTLA-Library=${library}`,
        ...javaArguments(folder),
        '-tool',
        specification.name,
      ],
      { cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 28 },
    );
    if (error !== undefined) throw error;
    return parseMessages(stdout);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
