/**
 * Compiles a Go module to WebAssembly with the user's own Go. The build sees only a copy of the
 * given texts, and runs none of their code: there is no cgo, and no other toolchain is fetched.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type BundleResult, foreignBundle } from '../../bundler/loaded-bundle.ts';
import type { BuildProblem } from '../../results/report.ts';
import { LanguageUnavailableError } from '../language.ts';

/** `go:wasmexport` came with Go 1.24. */
const MINOR_VERSION_MIN = 24;
/** The first build also compiles the standard library. */
const BUILD_TIMEOUT_MS = 600_000;
const WASM_MB_MAX = 32;
/** The `where` of a problem without a file. It cannot be '', which means nothing was submitted. */
const WHOLE_SUBMISSION = '(submission)';

const ENVIRONMENT = {
  GOOS: 'js',
  GOARCH: 'wasm',
  CGO_ENABLED: '0',
  GO111MODULE: 'on',
  GOFLAGS: '-mod=readonly -buildvcs=false -trimpath',
  GOTOOLCHAIN: 'local',
  GOWORK: 'off',
};

/** Runs the command `go` with the settings for WebAssembly. Never rejects. */
export async function runGo(args: readonly string[], cwd?: string) {
  const { execa } = await import('execa');
  return execa('go', args, { cwd, env: ENVIRONMENT, reject: false, timeout: BUILD_TIMEOUT_MS });
}

/** Returns a version such as `go1.26.0`. @throws {LanguageUnavailableError} if it is too old */
export async function goVersion(): Promise<string> {
  const { stdout = '' } = await runGo(['version']);
  const [version, minor] = /\bgo1\.(\d+)\S*/.exec(stdout) ?? [];
  if (version !== undefined && Number(minor) >= MINOR_VERSION_MIN) return version;
  throw new LanguageUnavailableError(
    version === undefined ? 'there is no working "go" on the PATH' : `${version} is too old`,
    `install Go 1.${MINOR_VERSION_MIN} or newer: https://go.dev/dl/`,
  );
}

/** The texts of a module's files, by their paths. */
export type GoModule = ReadonlyMap<string, string>;

export function writeModule(files: GoModule, folder: string): void {
  for (const [name, text] of files) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

/** Builds in `folder`, which must be empty. @throws {LanguageUnavailableError} */
export async function buildGo(files: GoModule, folder: string): Promise<BundleResult> {
  const version = await goVersion();
  writeModule(files, folder);
  const { failed, stderr, shortMessage } = await runGo(['build', '-o', '.wasm', '.'], folder);
  if (failed) {
    const problems = problemsIn(stderr.replaceAll(folder, '.'), files);
    if (problems.length > 0) return { problems };
    throw new LanguageUnavailableError(
      `go build failed: ${stderr || shortMessage}`,
      'try: lab doctor',
    );
  }
  const wasm = readFileSync(join(folder, '.wasm'));
  if (wasm.length > WASM_MB_MAX * 2 ** 20)
    return {
      problems: [{ where: WHOLE_SUBMISSION, text: `the program is larger than ${WASM_MB_MAX} MB` }],
    };
  const hash = createHash('sha256')
    .update(JSON.stringify([version, ...files]))
    .digest('hex');
  return { loaded: foreignBundle({ type: 'go', wasmBase64: wasm.toString('base64') }, hash) };
}

/** A compiler error with its indented continuation lines. */
const LOCATED_ERROR = /^\s*(?:\.[\\/])?(\S+\.go):(\d+)(:\d+)?: (.*(?:\n\t.*)*)/gm;
/** Source errors without a location. Others, such as a full disk, are blamed on the machine. */
const UNLOCATED_ERROR =
  /found packages|import cycle|build constraints|relocation target|invalid reference|NUL in input/;

function problemsIn(output: string, files: GoModule): BuildProblem[] {
  const toOneLine = (text: string) => text.trim().replaceAll(/\n\s*/g, '; ');
  const locatedProblems = [...output.matchAll(LOCATED_ERROR)].map(
    ([, path = '', line, column = '', text = '']) => {
      const file = path.replaceAll('\\', '/');
      const [, missingPackage] = /(?:provides|providing) package ([^\s;:]+)/.exec(text) ?? [];
      return {
        where: `${file}:${line}${column}`,
        text: missingPackage
          ? `${missingPackage} is not in the standard library, and a lab has no other modules`
          : toOneLine(text),
        line: files.get(file)?.split('\n')[Number(line) - 1]?.trim() ?? '',
      };
    },
  );
  if (locatedProblems.length > 0 || !UNLOCATED_ERROR.test(output)) return locatedProblems;
  return [{ where: WHOLE_SUBMISSION, text: toOneLine(output) }];
}
