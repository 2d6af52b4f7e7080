/**
 * Validates the shape of a workspace's lab when it is loaded. A misspelt field would otherwise be
 * ignored, or break a run much later. The signatures of functions are left to the compiler.
 */

import * as z from 'zod';
import { SWEEP_KINDS } from '../cluster/sweeps.ts';
import type { LegendEntry } from '../results/legend.ts';
import type { PartStep } from '../results/report.ts';
import type { Live, LiveCommand } from '../servers/harness/live/declaration.ts';
import { SYSTEM_NAMES } from '../servers/systems.ts';
import type { ShadowProbe } from '../shadows/probe.ts';
import type { Benchmark } from './benchmark.ts';
import type { Clause, SimulatedClause } from './clause.ts';
import type { Conformance } from './conformance.ts';
import type { Envelope, FaultLimits } from './envelope.ts';
import type { Lab, Part, ServerLab, SimulatedLab, SpecificationLab } from './lab.ts';
import type { Outage } from './outage.ts';
import type { QuestionSet } from './question.ts';
import type {
  AnyServerScenario,
  Hunt,
  ModelCheck,
  Scenario,
  SpecificationScenario,
} from './scenario.ts';
import type { NodeGoal, Steering, SteeringOperation } from './steering.ts';

/** One schema for each member, so that a new member of the type cannot be forgotten here. */
type FieldSchemas<T> = { readonly [Name in Exclude<keyof T, LoaderField>]: z.ZodType };
type LoaderField =
  | 'allParts'
  | 'courseLanguages'
  | 'withholdsLeads'
  | 'asksForWriteUp'
  | 'addedIds'
  | 'assignment'
  | 'compiledFile';

const text = z.string().min(1);
const stringList = z.array(z.string());
const nonNegativeInt = z.number().int().nonnegative();
const functionSchema = z.custom((value) => typeof value === 'function', 'must be a function');
const recordSchema = z.record(z.string(), z.unknown());

const explainSchema = z.strictObject({
  scenario: text,
  seed: nonNegativeInt.optional(),
  questions: z.array(z.strictObject({ id: text, make: functionSchema })),
} satisfies FieldSchemas<QuestionSet>);

const commonScenarioFields = {
  id: z.string().regex(/^[A-Z]\d+$/, 'must be the letter of its part and a number, such as A1'),
  title: text,
  points: z.number().nonnegative(),
  seeds: z.strictObject({ test: nonNegativeInt, grade: nonNegativeInt }).optional(),
  hidden: z.boolean().optional(),
  shipped: z.boolean().optional(),
  hint: text.optional(),
};

const nodeCounts = z.union(
  [nonNegativeInt, z.record(z.string().regex(/^[a-z]+$/), nonNegativeInt)],
  'must be a number, or a number for each kind, which is a lower-case word: { server: 3, client: 2 }',
);

const clauseFields = {
  id: text,
  text,
  when: text.optional(),
  rules: stringList.optional(),
  partOf: text.optional(),
  kind: z.enum(['safety', 'liveness', 'contract', 'crash', 'runaway']).optional(),
  headline: text.optional(),
  source: text.optional(),
  hint: text.optional(),
} satisfies FieldSchemas<Clause>;

const simulatedClause = z.strictObject({
  ...clauseFields,
  monitor: functionSchema.optional(),
  since: z.union([text, stringList]).optional(),
  whileFaulty: functionSchema.optional(),
  afterRecovery: functionSchema.optional(),
} satisfies FieldSchemas<SimulatedClause>);

const nodeFault = z.strictObject({ nodeKinds: stringList.optional() });
const messageFault = z.strictObject({
  only: z.strictObject({ text, matches: functionSchema }).optional(),
});
const positiveNumber = z.number().positive();

const faultLimits = z.strictObject({
  crash: nodeFault,
  powerFailure: nodeFault,
  wipe: nodeFault,
  pause: nodeFault,
  partition: nodeFault,
  oneWayCut: nodeFault,
  loss: messageFault,
  duplication: messageFault.extend({ maxMs: z.number().min(300) }),
  delay: messageFault.extend({ maxMs: positiveNumber }),
  slowDisk: nodeFault.extend({ maxMs: positiveNumber }),
  fullDisk: nodeFault,
  failedFsync: nodeFault,
  slowCpu: nodeFault.extend({ minSpeed: positiveNumber }),
  clockDrift: nodeFault.extend({ minRate: positiveNumber, maxRate: positiveNumber }),
  clockJump: nodeFault.extend({ maxMs: positiveNumber }),
} satisfies FieldSchemas<FaultLimits>);

const envelopeSchema = z.strictObject({
  sizes: z.array(nodeCounts).min(1),
  roles: z.record(z.string(), text).optional(),
  faults: faultLimits.partial(),
  longestFaultMs: nonNegativeInt,
  areFaultsBounded: z.boolean().optional(),
  inputs: z.record(z.string(), z.array(z.unknown()).min(1)),
  inputLabels: z.record(z.string(), text).optional(),
} satisfies FieldSchemas<Envelope>);

const scenarioFields = {
  ...commonScenarioFields,
  question: text.optional(),
  run: functionSchema,
  nodes: nodeCounts,
  sizes: z.array(nodeCounts).optional(),
  envelope: envelopeSchema.optional(),
  workload: recordSchema.optional(),
  prepare: functionSchema.optional(),
  plan: functionSchema.optional(),
  actions: recordSchema.optional(),
  sweep: z.array(z.enum(SWEEP_KINDS)).optional(),
  sweepNodeKinds: z.array(z.string()).optional(),
  schedulesMax: nonNegativeInt.optional(),
  bypassesWorkload: z.boolean().optional(),
} satisfies FieldSchemas<Omit<Scenario, 'script'>>;

const { points, seeds, hidden, ...huntFields } = scenarioFields;
const huntSchema = z.strictObject({
  ...huntFields,
  needs: stringList,
} satisfies FieldSchemas<Hunt>);

const steeringScope = { parts: stringList.optional(), nodeKinds: stringList.optional() };

const steeringOperation = z.strictObject({
  ...steeringScope,
  input: recordSchema.optional(),
  begin: functionSchema.optional(),
} satisfies FieldSchemas<SteeringOperation>);

const goalSchema = z.strictObject({
  ...steeringScope,
  text,
  peerKinds: stringList.optional(),
  isReached: functionSchema,
  shouldDelay: functionSchema.optional(),
} satisfies FieldSchemas<NodeGoal>);

const steeringSchema = z.strictObject({
  clocks: z.enum(['shared', 'independent']).optional(),
  operations: z.record(z.string(), steeringOperation).optional(),
  goals: z.record(z.string(), goalSchema).optional(),
} satisfies FieldSchemas<Steering>);

const liveCommand = z.strictObject({
  usage: z.string(),
  help: text,
  run: functionSchema,
} satisfies FieldSchemas<LiveCommand>);

const liveSchema = z.strictObject({
  nodes: nodeCounts,
  guarantee: z.enum(['linearizable', 'regular']).optional(),
  neverCrash: stringList.optional(),
  haltsOnDiskError: z.boolean().optional(),
  setUp: functionSchema.optional(),
  get: functionSchema,
  put: functionSchema,
  append: functionSchema.optional(),
  cas: functionSchema.optional(),
  remove: functionSchema.optional(),
  commands: z.record(z.string().lowercase(), liveCommand).optional(),
  row: functionSchema,
} satisfies FieldSchemas<Live>);

const serverScenario = z.strictObject({
  ...commonScenarioFields,
  run: functionSchema,
  nodes: nonNegativeInt,
  cluster: z.unknown().optional(),
  requires: stringList.optional(),
  byHand: z.boolean().optional(),
  incident: z
    .strictObject({
      symptom: z.string(),
      cause: z.string().optional(),
      rules: z.string().optional(),
    })
    .optional(),
  mostlyWaits: z.boolean().optional(),
} satisfies FieldSchemas<AnyServerScenario>);

const constants = z.record(z.string(), z.string());

const specificationScenario = z.strictObject({
  ...commonScenarioFields,
  checks: z.array(
    z.strictObject({
      protocol: text.optional(),
      properties: stringList.optional(),
      expect: z.enum(['hold', 'break', 'allow']),
      constants: constants.optional(),
      violatedProperty: text.optional(),
      clause: z.strictObject(clauseFields),
      evidence: text,
      hint: text.optional(),
    } satisfies FieldSchemas<ModelCheck>),
  ),
} satisfies FieldSchemas<SpecificationScenario>);

const stepSchema = z.strictObject({
  title: text,
  kind: z.enum(['core', 'hardening']).optional(),
  minutes: z.tuple([nonNegativeInt, nonNegativeInt]).optional(),
  scenarios: stringList.min(1),
} satisfies FieldSchemas<PartStep>);

const partsSchemaOf = (scenario: z.ZodType) =>
  z.array(
    z.strictObject({
      id: z.string().regex(/^[A-Z]$/, 'must be one capital letter'),
      title: text,
      needs: stringList.optional(),
      usesParts: z.record(z.string(), stringList).optional(),
      scenarios: z.array(scenario),
      steps: z.array(stepSchema).optional(),
      explain: z.strictObject({ points: nonNegativeInt, runs: z.array(explainSchema) }).optional(),
    } satisfies FieldSchemas<Part>),
  );

const commonLabFields = {
  slug: text,
  title: text,
  summary: text,
  entry: text,
  given: stringList,
  uses: stringList.optional(),
  hours: text,
  lackingParts: z.strictObject({ go: stringList, python: stringList }).partial().optional(),
  autograderSeedsMax: z.number().int().positive().optional(),
  clauses: z.array(z.strictObject(clauseFields)).optional(),
} satisfies FieldSchemas<Omit<Lab, 'on' | 'parts'>>;

const clockSkew = z.union(
  [nonNegativeInt, z.record(z.string(), nonNegativeInt)],
  'must be a number of milliseconds, or one for each kind of node',
);

const simulatedLabSchema = z.strictObject({
  ...commonLabFields,
  on: z.undefined().optional(),
  parts: partsSchemaOf(z.strictObject(scenarioFields)),
  clauses: z.array(simulatedClause).optional(),
  envelope: envelopeSchema.optional(),
  program: text.optional(),
  methods: z.union(
    [stringList, z.record(z.string(), stringList)],
    'must be a list of names, or a list for each kind of node',
  ),
  outputFormatters: recordSchema.optional(),
  messageFormatters: recordSchema.optional(),
  diagnose: functionSchema.optional(),
  stateDiagram: functionSchema.optional(),
  steering: steeringSchema.optional(),
  live: liveSchema.optional(),
  legend: z
    .array(
      z.strictObject({ pattern: z.instanceof(RegExp), text } satisfies FieldSchemas<LegendEntry>),
    )
    .optional(),
  benchmark: z
    .strictObject({
      nodes: nodeCounts,
      operation: text,
      operations: positiveNumber.optional(),
      setUp: functionSchema.optional(),
      operate: functionSchema,
      fault: z.strictObject({ text, inject: functionSchema }).optional(),
      reference: z.record(z.string(), z.number()),
    } satisfies FieldSchemas<Benchmark>)
    .optional(),
  renamedSteps: recordSchema.optional(),
  shipped: stringList.optional(),
  sealed: stringList.optional(),
  givenNodes: z.strictObject({ kinds: stringList, program: z.string() }).optional(),
  peers: z.record(z.string(), stringList).optional(),
  randomize: z.strictObject({ names: stringList, clockSkewMs: clockSkew.optional() }).optional(),
  conformance: z
    .strictObject({
      lab: text,
      module: text,
      constants: functionSchema,
      stepsOf: functionSchema,
    } satisfies FieldSchemas<Conformance>)
    .optional(),
  supportsLineProtocol: z.boolean().optional(),
  eventsMax: nonNegativeInt.optional(),
  prepare: functionSchema.optional(),
  invariants: functionSchema,
  shadowProbes: z
    .array(
      z.strictObject({
        nodeKinds: stringList,
        since: z.union([text, stringList]).optional(),
        watch: functionSchema,
      } satisfies FieldSchemas<ShadowProbe>),
    )
    .optional(),
  hunts: z.array(huntSchema).optional(),
  explain: z.array(explainSchema).optional(),
  // `defineOutage` leaves this field in the lab that it returns.
  incident: z.unknown().optional(),
} satisfies FieldSchemas<SimulatedLab & Pick<Outage, 'incident'>>);

const serverLabSchema = z.strictObject({
  ...commonLabFields,
  on: z.enum(SYSTEM_NAMES),
  parts: partsSchemaOf(serverScenario),
  store: text.optional(),
  clustersPerCore: z.number().positive().optional(),
} satisfies FieldSchemas<ServerLab>);

const specificationLabSchema = z.strictObject({
  ...commonLabFields,
  on: z.literal('specification'),
  parts: partsSchemaOf(specificationScenario),
  variables: stringList,
  constants,
  claims: text,
  constraint: text,
} satisfies FieldSchemas<SpecificationLab>);

export interface SchemaProblem {
  /** The path of the field, such as `parts[0].scenarios[1].points`; '' for the lab itself. */
  readonly fieldPath: string;
  /** The name of an unknown field, so that it can be looked up in the sources. */
  readonly unknownField?: string;
  readonly text: string;
}

/** Returns all problems with the shape of a lab. */
export function validateLabSchema(lab: unknown): readonly SchemaProblem[] {
  const platform = (lab as Partial<Lab> | null | undefined)?.on;
  const nonSimulatedSchema =
    platform === 'specification' ? specificationLabSchema : serverLabSchema;
  const { error } = (platform === undefined ? simulatedLabSchema : nonSimulatedSchema).safeParse(
    lab,
    {
      reportInput: true,
    },
  );
  return (error?.issues ?? []).flatMap((issue): SchemaProblem[] => {
    const fieldPath = issue.path
      .map((segment) => (typeof segment === 'number' ? `[${segment}]` : `.${String(segment)}`))
      .join('')
      .replace(/^\./, '');
    if (issue.code === 'invalid_type') {
      const text = issue.message.replace(
        /^Invalid input: expected (.+), received/,
        'must be of type $1, not',
      );
      return [{ fieldPath, text: issue.input === undefined ? 'is missing' : text }];
    }
    if (issue.code !== 'unrecognized_keys') return [{ fieldPath, text: issue.message }];
    return issue.keys.map((name) => {
      return {
        fieldPath,
        unknownField: name,
        text: `has ${JSON.stringify(name)}, which nothing reads`,
      };
    });
  });
}
