/** `lab pack gradescope <lab>`: builds an autograder zip file to upload to Gradescope. */
import { existsSync } from 'node:fs';
import { type Zippable, zipSync } from 'fflate';
import {
  GRADESCOPE_DEFAULTS,
  GRADESCOPE_MINUTES_MAX,
  gradescopeFiles,
  whyNotOnGradescope,
} from '../../grader/authoring/gradescope.ts';
import { parseSeedSet, type SeedSet } from '../../grader/grading/seed-set.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import { isServerLab } from '../../grader/lab/lab.ts';
import { readExactText, writeAtomically } from '../../grader/os/files.ts';
import { packLatePolicy } from '../class/autograder.ts';
import {
  COURSE_OPTIONS,
  parseDetailLevel,
  resolveSeeds,
  withCourseSeeds,
} from '../class/options.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { formatLabelledRow } from '../terminal/ui.ts';
import { requireInstructorCopy } from '../workspace/root.ts';
import {
  courseReferences,
  findAssignment,
  findLab,
  referenceFoldersOf,
} from '../workspace/select.ts';

/** A fixed modification time makes the zip file reproducible. */
const ZIP_ENTRY_MTIME = '2026-01-01T00:00:00';
/** The maximum size of a seed set. */
const PUBLIC_SEED_COUNT = 100_000;
const EXECUTABLE_FILES = ['setup.sh', 'run_autograder'];

export const command = defineCommand({
  summary: 'make an autograder for one lab or assignment, to upload',
  arguments: {
    platform: { type: 'required', help: 'gradescope' },
    lab: { type: 'required', help: 'a lab, or an assignment of course.yml' },
  },
  options: {
    out: { type: 'text', value: 'file', help: 'where to write it' },
    withReference: {
      type: 'text',
      value: 'labs',
      help: 'use the reference solution of these labs',
    },
    grades: {
      type: 'text',
      value: 'folder',
      default: 'grades',
      help: 'the marks so far, which say how many late days are left',
    },
    seedSet: COURSE_OPTIONS.seedSet,
    seedsMax: {
      type: 'count',
      value: 'count',
      min: 1,
      help: 'at most so many seeds for a scenario (default: what fits ten minutes)',
    },
    detail: COURSE_OPTIONS.detail,
    jobs: {
      type: 'count',
      value: 'count',
      min: 1,
      default: GRADESCOPE_DEFAULTS.jobs,
      help: 'worker processes; give each 768 MB on the platform',
    },
    minutes: {
      type: 'count',
      value: 'count',
      min: 1,
      max: GRADESCOPE_MINUTES_MAX,
      default: GRADESCOPE_DEFAULTS.minutes,
      help: 'the timeout that is set on the platform',
    },
  },
  async run(ui, { platform, lab: name, ...givenOptions }) {
    requireInstructorCopy('lab pack');
    if (platform !== 'gradescope') {
      const problem = `lab cannot pack for ${JSON.stringify(platform)}`;
      const advice = 'give gradescope; files for other platforms are in docs/templates/';
      throw new UsageError({ problem, value: platform, allowed: ['gradescope'], advice });
    }
    const zipPath = givenOptions.out ?? `${name}-gradescope.zip`;
    if (existsSync(zipPath)) {
      throw new UsageError({
        problem: `${JSON.stringify(zipPath)} already exists`,
        advice: 'give --out',
      });
    }
    const course = await loadCourse();
    const assigned = course?.assignments.some((a) => a.name.toLowerCase() === name.toLowerCase())
      ? await findAssignment(name)
      : undefined;
    const lab = assigned?.lab ?? (await findLab(name).load());
    const { slug } = lab;
    const options = withCourseSeeds(givenOptions, (assigned?.assignment ?? course)?.seedSet);
    const reason = whyNotOnGradescope(lab);
    if (reason !== undefined) {
      const problem = `${slug} cannot be graded on Gradescope: ${reason}`;
      const advice = 'download the submissions, and grade them with lab batch';
      throw new UsageError({ problem, advice });
    }
    // Validate the seed set now, so that `lab grade` does not reject it later on the platform.
    resolveSeeds(options);
    const references = Object.keys(
      referenceFoldersOf(lab, options.withReference ?? (await courseReferences(lab))),
    );
    const { seedSet, jobs, minutes, seedsMax = lab.autograderSeedsMax } = options;
    const candidates = assigned
      ? [assigned.assignment]
      : (course?.assignments.filter((other) => other.lab === slug) ?? []);
    const [only] = candidates.length === 1 ? candidates : [];
    const latePolicy = course && only && (await packLatePolicy(course, only, options.grades));
    const files = await gradescopeFiles({
      latePolicy: latePolicy && JSON.stringify(latePolicy),
      lab: slug,
      assignment: lab.assignment,
      uses: lab.uses ?? [],
      system: isServerLab(lab) ? lab.on : undefined,
      references,
      detail: parseDetailLevel(options),
      seedSet: seedSetText(seedSet, seedsMax),
      jobs,
      minutes,
    });
    const zip: Zippable = {};
    for (const [name, contents] of files) {
      const mode = EXECUTABLE_FILES.includes(name) ? 0o755 : 0o644;
      zip[name] = [contents, { mtime: ZIP_ENTRY_MTIME, os: 3, attrs: (0o100000 | mode) << 16 }];
    }
    const bytes = zipSync(zip);
    writeAtomically(zipPath, bytes);
    ui.out(
      `${zipPath}: ${files.size} files, ${(bytes.length / 1024).toFixed(0)} KB; upload it as is`,
    );
    if (latePolicy?.ungraded.length) {
      const note = `it spends no late days, as ${options.grades} has no marks of ${latePolicy.ungraded.join(', ')} yet; pack it again once it has, or take the marks from lab batch`;
      ui.out(...formatLabelledRow('note', note));
    }
    if (only === undefined && candidates.some(({ due }) => due)) {
      const note = `it deducts nothing for lateness, as ${slug} has several deadlines; for that, name an assignment, such as ${candidates[0]?.name}`;
      ui.out(...formatLabelledRow('note', note));
    }
    if (seedsMax !== options.seedsMax) {
      const note = `to fit ten minutes, a scenario gets at most ${seedsMax} seeds; for more, raise the timeout, and give --minutes and --seeds-max`;
      ui.out(...formatLabelledRow('note', note));
    }
    return 0;
  },
});

/**
 * Enforces `seedsMax` by truncating the seed set, since a scenario uses only seeds from the set.
 */
function seedSetText(file: string | undefined, seedsMax: number | undefined): string | undefined {
  const text = file === undefined ? undefined : readExactText(file);
  if (seedsMax === undefined) return text;
  const publicSeeds = Array.from({ length: PUBLIC_SEED_COUNT }, (_, i) => i + 1);
  const set: SeedSet =
    text === undefined ? { version: 1, name: 'public', seeds: publicSeeds } : parseSeedSet(text);
  return JSON.stringify({ ...set, seeds: set.seeds.slice(0, seedsMax) });
}
