/** `lab pack gradescope <lab>`: builds an autograder zip file to upload to Gradescope. */
import { existsSync, writeFileSync } from 'node:fs';
import { type Zippable, zipSync } from 'fflate';
import {
  GRADESCOPE_DEFAULTS,
  gradescopeFiles,
  gradescopeObstacle,
} from '../../grader/authoring/gradescope.ts';
import { isOnServers } from '../../grader/lab/lab.ts';
import { readText } from '../../grader/os/files.ts';
import { COURSE_OPTIONS, detailOf, seedsOf } from '../class/options.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { requireInstructorCopy } from '../workspace/root.ts';
import { findLab, referencesOf } from '../workspace/select.ts';

/** A fixed modification time makes the zip file reproducible. */
const ENTRY_TIME = '2026-01-01T00:00:00';
const EXECUTABLE = ['setup.sh', 'run_autograder'];

export const command = defineCommand({
  summary: 'make an autograder for one lab, to upload',
  arguments: { platform: { type: 'required', help: 'gradescope' }, lab: { type: 'required' } },
  options: {
    out: { type: 'text', value: 'file', help: 'where to write it' },
    withReference: {
      type: 'text',
      value: 'labs',
      help: 'use the reference solution of these labs',
    },
    seedSet: COURSE_OPTIONS.seedSet,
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
      default: GRADESCOPE_DEFAULTS.minutes,
      help: 'the timeout that is set on the platform',
    },
  },
  async run(ui, { platform, lab: slug, ...options }) {
    requireInstructorCopy('lab pack');
    if (platform !== 'gradescope') {
      const what = `lab cannot pack for ${JSON.stringify(platform)}`;
      const todo = 'give gradescope; files for other platforms are in docs/templates/';
      throw new UsageError({ what, value: platform, allowed: ['gradescope'], todo });
    }
    const out = options.out ?? `${slug}-gradescope.zip`;
    if (existsSync(out)) {
      throw new UsageError({ what: `${JSON.stringify(out)} already exists`, todo: 'give --out' });
    }
    const lab = await findLab(slug).load();
    const obstacle = gradescopeObstacle(lab);
    if (obstacle !== undefined) {
      const what = `${slug} cannot be graded on Gradescope: ${obstacle}`;
      const todo = 'download the submissions, and grade them with lab batch';
      throw new UsageError({ what, todo });
    }
    // Validate the seed set now, so that `lab grade` does not reject it later on the platform.
    seedsOf(options);
    const references = Object.keys(referencesOf(lab, options.withReference));
    const { seedSet, jobs, minutes } = options;
    const files = gradescopeFiles({
      lab: slug,
      uses: lab.uses ?? [],
      system: isOnServers(lab) ? lab.on : undefined,
      references,
      detail: detailOf(options),
      seedSet: seedSet === undefined ? undefined : readText(seedSet),
      jobs,
      minutes,
    });
    const zip: Zippable = {};
    for (const [name, contents] of files) {
      const mode = EXECUTABLE.includes(name) ? 0o755 : 0o644;
      zip[name] = [contents, { mtime: ENTRY_TIME, os: 3, attrs: (0o100000 | mode) << 16 }];
    }
    const bytes = zipSync(zip);
    writeFileSync(out, bytes, { flag: 'wx' });
    ui.out(`${out}: ${files.size} files, ${(bytes.length / 1024).toFixed(0)} KB; upload it as is`);
    return 0;
  },
});
