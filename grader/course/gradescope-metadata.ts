/**
 * Reads who submitted each folder of a Gradescope export, and when. The folder names show neither.
 */
import { parse } from 'yaml';
import * as z from 'zod';
import { decodeText } from '../os/files.ts';
import { type DownloadItem, readItem } from './download.ts';
import { RosterError } from './roster-error.ts';

const FILE = 'submission_metadata.yml';
const BYTES_MAX = 256 * 1024 * 1024;
const REDOWNLOAD_ADVICE = 'download it again, or take it away';

const textSchema = z
  .union([z.string(), z.number()])
  .nullish()
  .transform((value) => String(value ?? ''));
const submitterSchema = z
  .object({ ':name': textSchema, ':sid': textSchema, ':email': textSchema })
  .transform((fields) => ({ name: fields[':name'], sid: fields[':sid'], email: fields[':email'] }));
const submissionSchema = z
  .object({ ':submitters': z.array(submitterSchema).default([]), ':created_at': textSchema })
  .transform((fields) => ({ submitters: fields[':submitters'], createdAt: fields[':created_at'] }));

export type GradescopeSubmission = z.infer<typeof submissionSchema>;

/** The submissions by the names of their folders. @throws {RosterError} */
export async function readGradescopeMetadata(
  items: readonly DownloadItem[],
): Promise<ReadonlyMap<string, GradescopeSubmission>> {
  const file = items.find(({ name, type }) => name === FILE && type === 'file');
  if (file === undefined) return new Map();
  const bytes = await readItem(file, BYTES_MAX);
  if (bytes === undefined) {
    const advice = 'take it away, and use the CSV file of "Download Grades" as the roster';
    throw new RosterError(`${file.path} is larger than ${BYTES_MAX / 2 ** 20} MiB`, advice);
  }
  let document: unknown;
  try {
    document = parse(stripResults(decodeText(bytes)), { logLevel: 'error' });
  } catch (error) {
    const [reason] = (error as Error).message.split('\n');
    throw new RosterError(`${file.path} is damaged: ${reason}`, REDOWNLOAD_ADVICE);
  }
  const parsed = z.record(z.string(), submissionSchema).safeParse(document ?? {});
  if (parsed.success) return new Map(Object.entries(parsed.data));
  throw new RosterError(`${file.path} is damaged: it lists no submitters`, REDOWNLOAD_ADVICE);
}

/** Drops the autograder's output for every attempt, which is nearly all of the file. */
function stripResults(yaml: string): string {
  let isInResults = false;
  const lines = yaml.split('\n').filter((line) => {
    if (/^( {2}:|\S)/.test(line)) isInResults = /^ {2}:(results|history):/.test(line);
    return !isInResults;
  });
  return lines.join('\n');
}
