/**
 * The roster of an assignment, as it is kept beside the results. With it, the marks and the files
 * of that assignment can be made again without its download, when a later one moves late days.
 */
import * as z from 'zod';

export const STORED_ROSTER_FILE = '.roster.json';

const strings = z.array(z.string()).readonly();

export const storedRosterSchema = z.object({
  version: z.literal(1),
  students: z
    .array(
      z.object({
        name: z.string().regex(/^[^./\\][^/\\]*$/),
        fullName: z.string(),
        line: z.int(),
        submittedAt: z.iso.datetime().optional(),
        extensionDays: z.number().min(0),
        extendedUntil: z.iso.datetime().optional(),
        team: z.string().optional(),
        isFormer: z.literal(true).optional(),
        columns: z.record(z.string(), z.string()),
      }),
    )
    .readonly(),
  table: z.object({
    header: strings,
    rows: z.array(z.object({ line: z.int(), cells: strings })).readonly(),
  }),
  savedAt: z.coerce.date().optional(),
  /** The uploads that belong to nobody. */
  unmatched: strings,
  /** The options that were given on the command line, and so win over `course.yml`. */
  options: z.object({
    due: z.iso.datetime().optional(),
    graceHours: z.number().optional(),
    percentPerDay: z.number().optional(),
    percentMax: z.number().optional(),
    column: strings.optional(),
  }),
  /** What `course.yml` counted for the assignment when it was graded. */
  counted: z.string(),
  /** The files beside `course.yml` that went into its marks. */
  inputs: strings,
});

export type StoredRoster = z.infer<typeof storedRosterSchema>;

/** Leaves out all that the schema lacks, such as the paths of a download. */
export const formatStoredRoster = (roster: StoredRoster): string =>
  `${JSON.stringify(storedRosterSchema.parse(roster))}\n`;
