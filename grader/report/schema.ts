/**
 * The published schema of a Report, for readers of `lab grade --report json`. `npm run docs`
 * generates `docs/report.schema.json` from it, and it validates reports that are read from files. A
 * new field of Report must be added here too, or type checking fails. Removing a field or changing
 * its meaning requires a new `version`.
 */
import * as z from 'zod';
import type { Report } from '../results/report.ts';

const verdict = z.enum(['passed', 'failed', 'undecided']);
const kind = z.enum(['safety', 'liveness', 'crash', 'contract', 'runaway']);
const count = z.int().nonnegative();
const points = z.number().nonnegative();
const ms = z.number().nonnegative().describe('Virtual milliseconds since the start of the run.');
const hash = z.string().describe('16 hex digits; empty when there was no whole run.');

const rank = count.describe('A short report shows the lowest ranks.');
const storyEvent = z.strictObject({
  atMs: ms,
  text: z.string(),
  event: count.optional().describe('Its place in the trace of the run, from 0 on.'),
  rank: rank.optional(),
});

const finding = z.strictObject({
  kind,
  ruleId: z.string().describe('Stable name of the rule, for grouping.'),
  rule: z.string().describe('The broken rule in words, with its source.'),
  evidence: z.string().describe('What was seen, with names, times and values.'),
  picture: z.array(z.string()).readonly().optional(),
  steps: z
    .strictObject({
      title: z.string(),
      entries: z.array(storyEvent.extend({ rank, omittedBefore: count.optional() })).readonly(),
    })
    .optional()
    .describe('What the nodes did on the way to the failure.'),
  core: z
    .array(
      z.strictObject({
        client: z.string(),
        callId: count.optional().describe('Identifies its call in the trace of the run.'),
        callAtMs: ms,
        returnAtMs: ms.optional().describe('Absent when it was never answered.'),
        text: z.string(),
        isCulprit: z.literal(true).optional(),
      }),
    )
    .readonly()
    .optional()
    .describe('The operations of clients that are impossible together.'),
  lookAt: z.string().optional(),
  laterRuleId: z.string().optional(),
  atMs: ms,
  story: z.array(storyEvent).readonly().optional(),
});

const chart = z
  .strictObject({
    everyMs: ms,
    rows: z
      .array(
        z.strictObject({
          name: z.string(),
          unit: z.string(),
          values: z.array(z.number()).readonly(),
          scaledAs: z.string().optional(),
        }),
      )
      .readonly(),
    marks: z.array(z.strictObject({ atMs: ms, text: z.string() })).readonly(),
  })
  .describe('Measurements over virtual time, one value for each `everyMs`.');

const states = count.describe('Of a specification: how many states were explored.');

const seedResult = z.strictObject({
  seed: count,
  verdict,
  finding: finding.optional(),
  undecided: z.string().optional().describe('Why no verdict could be reached.'),
  traceHash: hash,
  virtualMs: ms,
  events: count.describe('Turns of the simulation.'),
  notes: z.array(z.string()).readonly().optional(),
  chart: chart.optional(),
  onServers: z
    .strictObject({ record: z.string().optional(), byHand: z.boolean().optional() })
    .optional()
    .describe(
      'Of a run on real servers; the folder with its record, when that was kept, and whether its scenario can be repaired by hand.',
    ),
  states: states.optional(),
});

const shrunk = z.strictObject({
  plan: z.array(z.looseObject({ atMs: z.number(), do: z.string() })).readonly(),
  stepsBefore: count,
  stepsAfter: count,
  eventsBefore: count.describe('Events of the trace, as a replay prints them.'),
  eventsAfter: count,
  runs: count,
  finding,
  traceHash: hash,
});

const scenarioResult = z.strictObject({
  id: z.string(),
  title: z.string(),
  points,
  earned: points,
  verdict,
  seedsRun: count,
  seedsPassed: count,
  firstBad: seedResult.optional(),
  shrunk: shrunk.optional(),
  hidden: z
    .literal(true)
    .optional()
    .describe('Students see only its title and the kind of failure.'),
  withheld: z
    .strictObject({ kind: z.enum([...kind.options, 'undecided']), rule: z.string().optional() })
    .optional()
    .describe('Instead of firstBad, when a course does not show all.'),
  virtualMs: ms,
  events: count.describe('Turns of the simulation.'),
  notes: z.array(z.string()).readonly().optional(),
  chart: chart.optional(),
  states: states.optional(),
});

const partResult = z.strictObject({
  id: z.string(),
  title: z.string(),
  verdict: z.enum([...verdict.options, 'blocked']),
  blockedBy: z.string().optional(),
  points,
  earned: points,
  scenarios: z.array(scenarioResult).readonly(),
  steps: z
    .array(
      z.strictObject({
        title: z.string(),
        kind: z.enum(['core', 'hardening']).optional().describe('Core, if absent.'),
        scenarios: z.array(z.string()).readonly(),
      }),
    )
    .readonly()
    .optional()
    .describe('The steps of the handout, each with the ids of its scenarios.'),
  explain: z
    .strictObject({ points, earned: points })
    .optional()
    .describe('The share of the points that depends on questions; contained in points and earned.'),
});

const writeUp = z.strictObject({
  run: z.string().describe('The scenario that it is about.'),
  claims: z
    .array(
      z.strictObject({
        line: count,
        kind: z.string(),
        text: z.string(),
        wrong: z.string().describe('What the run says instead; empty when the claim holds.'),
      }),
    )
    .readonly(),
  open: z.array(count).readonly().describe('Lines with slots that are not filled in.'),
  missing: z.array(z.string()).readonly().describe('Which claims it lacks, by their form.'),
  text: z.string().describe('The whole, with the rubric, for people to read.'),
});

const explanation = z.strictObject({
  runs: z
    .array(
      z.strictObject({
        scenario: z.string(),
        title: z.string(),
        seed: count,
        verdict,
        part: z.string().optional(),
      }),
    )
    .readonly()
    .describe('The runs that questions are about; nothing is asked about those that do not pass.'),
  questions: z
    .array(
      z.strictObject({
        id: z.string(),
        text: z.string(),
        verdict: z.enum(['right', 'wrong', 'open', 'outdated']),
        answer: z.string().optional(),
        tries: count.describe('Up to the right answer, or so far; 0 before the first try.'),
      }),
    )
    .readonly(),
  writeUp: writeUp.optional(),
  isQuiz: z.literal(true).optional().describe('These are the questions of lab quiz.'),
  problem: z.string().optional().describe('Why a file could not be read.'),
});

export const reportSchema = z.strictObject({
  version: z.literal(1),
  lab: z.string(),
  labTitle: z.string(),
  submission: z.string().describe('SHA-256 of the bundled submission, 16 hex digits.'),
  problems: z
    .array(
      z.strictObject({
        where: z.string().describe('file:line:column, relative to the submission.'),
        text: z.string(),
        line: z.string().optional(),
        advice: z.string().optional(),
      }),
    )
    .readonly()
    .describe('Why the submission does not build; nothing was run then.'),
  parts: z.array(partResult).readonly(),
  explain: explanation.optional().describe('What the student knows of their own runs.'),
  marking: z.string().optional().describe('How an exam or the questions went into the mark.'),
  review: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('Why the instructor should look at the repair of an exam.'),
  notes: z
    .array(z.string())
    .readonly()
    .optional()
    .describe(
      'Sentences about what was graded and what counts: files from the skeleton, lateness.',
    ),
  points,
  earned: points,
  isIncomplete: z
    .literal(true)
    .optional()
    .describe('Something is undecided, so earned is a lower bound and no score.'),
  verdict,
});

/** Makes all fields required. Otherwise an optional field on only one side would go unnoticed. */
type DeepRequired<T> = T extends readonly (infer Item)[]
  ? readonly DeepRequired<Item>[]
  : T extends object
    ? { [Key in keyof T]-?: DeepRequired<T[Key]> }
    : T;
/** True if the two types are assignable to each other. */
type Equal<A, B> = [A] extends [B] ? ([B] extends [A] ? true : false) : false;
true satisfies Equal<DeepRequired<z.infer<typeof reportSchema>>, DeepRequired<Report>>;

/** JSON Schema, draft 2020-12. */
export const reportJsonSchema = () => ({
  $id: 'faultlab/report/v1',
  title: 'Report of Faultlab',
  ...z.toJSONSchema(reportSchema),
});
