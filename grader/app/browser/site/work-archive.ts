/**
 * A student's work outside the site: the download, and the folder of `lab init`, which has the same
 * `work/`. Pure, so that nothing is stored before all of it has been read.
 */
import { strToU8, unzipSync, zipSync } from 'fflate';
import { z } from 'zod/mini';
import { adviceForSkippedPath, isIgnored } from '../../../bundler/file-names.ts';
import type { State } from '../../../progress/state.ts';
import type { UploadedFile } from '../../backend.ts';
import type { TextFiles } from '../../site/data.ts';

/** Not `.lab/state.json`, which unpacking into a workspace would then replace. */
const PROGRESS_FILE = 'faultlab-progress.json';
const PROGRESS_PATH = /(^|\/)(faultlab-progress\.json|\.lab\/state\.json)$/;
/** The first `work/` that is not below a tool's folder. */
const WORK_PATH =
  /^(?:(?!node_modules\/|\.)[^/]+\/)*?work\/([\w-]+)\/(.+\.(?:ts|tla|cfg|json|md))$/;
const NOTE_PATH = /^(?:(?!node_modules\/|\.|work\/)[^/]+\/)??(notes\/[\w/-]+\.(?:md|svg|json))$/;
const FILE_BYTES_MAX = 1024 ** 2;
/** A browser stores about 5 MB for a site. */
const TOTAL_BYTES_MAX = 16 * FILE_BYTES_MAX;
const ZIP_BYTES_MAX = 256 * FILE_BYTES_MAX;

const pointsSchema = z.number().check(z.nonnegative());
const countsSchema = z.prefault(z.record(z.string(), pointsSchema), {});
const bestSchema = z.object({
  lab: z.prefault(pointsSchema, 0),
  parts: countsSchema,
  scenarios: countsSchema,
});
const answersSchema = z.object({
  asked: pointsSchema,
  right: pointsSchema,
  first: pointsSchema,
  code: z.optional(z.string()),
  points: z.optional(z.record(z.string(), pointsSchema)),
});
const testedSchema = z.object({
  code: z.string(),
  passed: z.record(z.string(), z.boolean()),
  pointsForAnswers: z.optional(z.record(z.string(), pointsSchema)),
});
/** Results that a test earns again must not cost the points if they are damaged. */
const ifWhole = <Schema extends z.ZodMiniType>(schema: Schema) =>
  z.catch(z.optional(schema), undefined);
const labSchema = z.object({
  best: z.prefault(bestSchema, {}),
  hints: countsSchema,
  tested: ifWhole(testedSchema),
  explain: ifWhole(answersSchema),
  failing: ifWhole(z.record(z.string(), z.object({ seed: z.number() }))),
});
const progressSchema = z.object({
  track: z.optional(z.string()),
  last: z.optional(z.string()),
  labs: z.record(z.string(), labSchema),
  skeletons: ifWhole(z.record(z.string(), z.string())),
});

export interface Work {
  /** By the slug of the lab. */
  readonly files: ReadonlyMap<string, TextFiles>;
  /** The files of notes, by their paths. */
  readonly notes?: TextFiles;
  readonly progress?: SavedProgress | undefined;
}

interface SavedProgress extends Omit<State, 'version'> {
  /**
   * The hash of each file of the skeletons at the time of the download, by `lab/name`. A later site
   * may have other skeletons, and must not take these for the student's work.
   */
  readonly skeletons?: Readonly<Record<string, string>> | undefined;
}

export function zipWork({ files, notes = {}, progress }: Work): Uint8Array {
  const entries = [...files].flatMap(([lab, texts]) =>
    Object.entries(texts).map(([name, text]) => [`work/${lab}/${name}`, text] as const),
  );
  const all = [
    ...entries,
    ...Object.entries(notes),
    [PROGRESS_FILE, JSON.stringify({ version: 1, ...progress })] as const,
  ];
  return zipSync(Object.fromEntries(all.map(([path, text]) => [path, strToU8(text)])));
}

/** @throws {Error} if the files are not one student's work */
export async function readWork(
  uploads: readonly UploadedFile[],
): Promise<Work & { readonly skipped: readonly string[] }> {
  const [first] = uploads;
  const isZip = uploads.length === 1 && first !== undefined && /\.zip$/i.test(first.path);
  const files = new Map<string, TextFiles>();
  const notes: Record<string, string> = {};
  const skipped: string[] = [];
  let progress: Work['progress'];
  for (const [path, bytes] of isZip ? await unzip(first) : await readAll(uploads)) {
    const [, lab, name = ''] = WORK_PATH.exec(path) ?? [];
    const text = decode(bytes);
    const advice = text === undefined ? 'Save it as UTF-8.' : adviceForSkippedPath(name);
    const notePath = NOTE_PATH.exec(path)?.[1];
    if (notePath !== undefined && text !== undefined) notes[notePath] = text;
    else if (notePath !== undefined) skipped.push(`${notePath}: ${advice}`);
    else if (lab === undefined) {
      const parsed = parseProgress(text);
      if (parsed === undefined)
        skipped.push(`${path}: It is damaged. Tests earn the points again.`);
      progress ??= parsed;
    } else if (text === undefined || advice !== undefined)
      skipped.push(`${lab}/${name}: ${advice}`);
    else if (Object.hasOwn(files.get(lab) ?? {}, name))
      throw new Error(`This holds work/${lab}/${name} twice. Choose the folder of one workspace.`);
    else files.set(lab, { ...files.get(lab), [name]: text });
  }
  if (files.size === 0 && skipped.length === 0 && Object.keys(notes).length === 0)
    throw new Error('This holds no folder work/. Choose a download, or the folder of lab init.');
  return { files, notes, progress, skipped };
}

/** Returns a filter for the files to read, which throws before a limit is passed. */
function createFilter(): (path: string, size: number) => boolean {
  let totalBytes = 0;
  return (path, size) => {
    const name = WORK_PATH.exec(path)?.[2];
    const isWanted = name ? !name.split('/').some(isIgnored) : PROGRESS_PATH.test(path);
    const isNote = NOTE_PATH.test(path);
    if (!isWanted && !isNote) return false;
    totalBytes += size;
    if (size > FILE_BYTES_MAX && !isNote)
      throw new Error(`${path} has more than 1 MiB. Take it out.`);
    if (totalBytes > TOTAL_BYTES_MAX) throw new Error('This holds more than 16 MiB of work.');
    return true;
  };
}

function readAll(uploads: readonly UploadedFile[]): Promise<[string, Uint8Array][]> {
  const isWanted = createFilter();
  return Promise.all(
    uploads
      .filter(({ path, size }) => isWanted(path, size))
      .map(async (file): Promise<[string, Uint8Array]> => [file.path, await file.bytes()]),
  );
}

async function unzip(zip: UploadedFile): Promise<[string, Uint8Array][]> {
  if (zip.size > ZIP_BYTES_MAX)
    throw new Error(`${zip.path} has more than 256 MiB. Unpack it, and load its folder work/.`);
  const isWanted = createFilter();
  // Older tools on Windows write backslashes.
  const pathOf = (name: string) => name.replaceAll('\\', '/');
  try {
    const entries = unzipSync(await zip.bytes(), {
      filter: ({ name, originalSize }) => isWanted(pathOf(name), originalSize),
    });
    return Object.entries(entries).map(([name, bytes]) => [pathOf(name), bytes]);
  } catch (error) {
    // The library's errors have a code, and the filter's have none.
    if (!(error instanceof Error && 'code' in error)) throw error;
    throw new Error(`${zip.path} is not a whole zip file. Download it again.`);
  }
}

function decode(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes).replaceAll('\r\n', '\n');
  } catch {
    return undefined;
  }
}

function parseProgress(text = ''): Work['progress'] {
  try {
    return progressSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}
