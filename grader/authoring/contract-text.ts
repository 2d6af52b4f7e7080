/**
 * Generates the contract in a handout from the lab's envelope and clauses, between the markers
 * `<!-- generated: contract -->` and `<!-- end -->`.
 */
import { statedClauses } from '../lab/clause.ts';
import type { Envelope, FaultKind, FaultLimits } from '../lab/envelope.ts';
import { isSimulated, type Lab, type SimulatedLab } from '../lab/lab.ts';
import { formatList } from '../questions/format.ts';
import { wrap } from '../results/text.ts';
import type { NodeCounts } from '../sim/names.ts';

export const CONTRACT_MARKERS = ['<!-- generated: contract -->', '<!-- end -->'] as const;

const COLUMNS = 120;
const SHADOW_BOOTS =
  'Once the handout has taught crashes, it also boots copies of a disk, as a crash at any moment would have left it, and asks each for what its node had promised.';

export function contractText(lab: Lab): string {
  const clauses = statedClauses(lab.clauses ?? []);
  const preconditions = [...new Set(clauses.map(({ when }) => when))];
  return [
    ...(isSimulated(lab) && lab.envelope !== undefined
      ? [
          formatSection('What the grader does', [
            ...envelopeItems(lab.envelope, scenarioSizesOf(lab)),
            ...(lab.shadowProbes ? [SHADOW_BOOTS] : []),
          ]),
        ]
      : []),
    ...preconditions.map((when) =>
      formatSection(
        when ?? 'Always',
        clauses.filter((clause) => clause.when === when).map(({ text }) => text),
      ),
    ),
  ].join('\n\n');
}

function formatSection(heading: string, items: readonly string[]): string {
  const bullets = items.map((item) => `- ${wrap(item, COLUMNS - 2).join('\n  ')}`);
  return [...wrap(`**${heading}:**`, COLUMNS), '', ...bullets].join('\n');
}

/** Each group is one item of the list. */
const FAULT_GROUPS: readonly (readonly FaultKind[])[] = [
  ['crash', 'powerFailure', 'pause', 'slowCpu'],
  ['partition', 'oneWayCut', 'loss', 'duplication', 'delay'],
  ['wipe', 'fullDisk', 'slowDisk', 'failedFsync'],
  ['clockDrift', 'clockJump'],
];

/** The faults that have no end of their own, by the handout's word for them. */
const PERSISTENT_FAULTS: readonly (readonly [string, readonly FaultKind[]])[] = [
  ['a crash', ['crash', 'powerFailure', 'wipe']],
  ['a pause', ['pause']],
  ['a cut', ['partition', 'oneWayCut']],
];

const scenarioSizesOf = ({ parts }: SimulatedLab) =>
  parts.flatMap(({ scenarios }) => scenarios).flatMap(({ nodes, sizes }) => sizes ?? [nodes]);

function envelopeItems(envelope: Envelope, scenarioSizes: readonly NodeCounts[]): string[] {
  const { inputs, inputLabels = {}, longestFaultMs, areFaultsBounded } = envelope;
  const persistentFaults = PERSISTENT_FAULTS.flatMap(([name, kinds]) =>
    kinds.some((kind) => kind in envelope.faults) ? name : [],
  );
  const subject = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(persistentFaults);
  const exception = subject === '' ? '' : `, but ${subject} may last for any time`;
  const durationSentence = areFaultsBounded
    ? `All faults are over ${formatMs(longestFaultMs)} after the first began.`
    : `Most faults end within ${formatMs(longestFaultMs)}${exception}.`;
  const faults = FAULT_GROUPS.map((kinds) =>
    kinds.flatMap((kind) => (kind in envelope.faults ? describeFault(kind, envelope) : [])),
  ).flatMap((sentences) => (sentences.length === 0 ? [] : sentences.join(' ')));
  return [
    `It runs ${describeSizes(envelope)}.${describeLargerSizes(envelope, scenarioSizes)}`,
    ...(faults.length === 0 ? [] : [...faults, `Faults overlap. ${durationSentence}`]),
    ...describeAims(envelope, 'slowDisk' in envelope.faults),
    ...Object.entries(inputLabels).map(
      ([name, label]) => `${label}: ${describeValues(inputs[name] ?? [])}.`,
    ),
  ];
}

/** The moments at which the swarm aims a fault; see `swarm/aimed-plans.ts`. */
function describeAims({ faults }: Envelope, hasDisks: boolean): string[] {
  const moments = hasDisks
    ? 'tear a first write, follow a message that overtook a write, or follow a boot'
    : 'follow a boot';
  const sentences = [
    faults.crash && `A crash can ${moments}.`,
    faults.delay && 'A reply can arrive just before its call times out.',
    hasDisks && faults.pause && 'A pause can last from an fsync until just before a timer.',
  ].filter(Boolean);
  return sentences.length === 0 ? [] : [`Faults come at the worst moments. ${sentences.join(' ')}`];
}

const DEFAULT_ROLES: Readonly<Record<string, string>> = { n: 'node', c: 'client' };

/** A kind that is a word names itself. */
const roleOf = (kind: string, { roles }: Envelope) =>
  roles?.[kind] ?? DEFAULT_ROLES[kind] ?? (kind.length > 1 ? kind : `\`${kind}\` node`);

const rolesOf = (kind: string, envelope: Envelope) =>
  `${roleOf(kind, envelope)
    .replace(/(?<=[^aeiou])y$/, 'ie')
    .replace(/(?<=s|x|ch|sh)$/, 'e')}s`;

const countsOf = (size: NodeCounts): Readonly<Record<string, number>> =>
  typeof size === 'number' ? { n: size } : size;

const kindsOf = ({ sizes }: Envelope) => [
  ...new Set(sizes.flatMap((size) => Object.keys(countsOf(size)))),
];

/** `3 to 5 acceptors, up to 2 proposers and 1 tester` */
function describeSizes(envelope: Envelope): string {
  const sizes = envelope.sizes.map(countsOf);
  return formatList(
    kindsOf(envelope).map((kind) => {
      const counts = sizes.map((size) => size[kind] ?? 0);
      const [min, max] = [Math.min(...counts), Math.max(...counts)];
      const range = min === max ? max : min === 0 ? `up to ${max}` : `${min} to ${max}`;
      return `${range} ${max === 1 ? roleOf(kind, envelope) : rolesOf(kind, envelope)}`;
    }),
  );
}

/**
 * A scripted scenario may need more nodes than a swarm draws, and solutions must allow for them.
 */
function describeLargerSizes(envelope: Envelope, scenarioSizes: readonly NodeCounts[]): string {
  const maxOf = (sizes: readonly NodeCounts[], kind: string) =>
    Math.max(...sizes.map((size) => countsOf(size)[kind] ?? 0));
  const limits = kindsOf(envelope)
    .filter((kind) => maxOf(scenarioSizes, kind) > maxOf(envelope.sizes, kind))
    .map((kind) => `${maxOf(scenarioSizes, kind)} ${rolesOf(kind, envelope)}`);
  return limits.length === 0 ? '' : ` Some scenarios have up to ${formatList(limits)}.`;
}

/** `nodes` names the nodes that the fault hits, and `messages` the messages. */
type TemplateSubjects = Readonly<Record<'nodes' | 'messages', string>>;

const FAULT_TEMPLATES: {
  readonly [Kind in FaultKind]: (subjects: TemplateSubjects, limits: FaultLimits[Kind]) => string;
} = {
  crash: ({ nodes }) => `${nodes} crash at any point, and restart.`,
  powerFailure: ({ nodes }) => `all ${nodes} can crash at once.`,
  wipe: ({ nodes }) => `${nodes} lose their disks.`,
  pause: ({ nodes }) => `${nodes} pause.`,
  partition: ({ nodes }) =>
    `links${nodes === 'nodes' ? '' : ` of ${nodes}`} are cut, in any pattern.`,
  oneWayCut: () => 'a cut can be one-way.',
  loss: ({ messages }) => `${messages} are lost.`,
  duplication: ({ messages }, { maxMs }) =>
    `${messages} arrive again, up to ${formatMs(maxMs)} later.`,
  delay: ({ messages }, { maxMs }) =>
    `${messages} are up to ${formatMs(maxMs)} late, and out of order.`,
  slowDisk: ({ nodes }, { maxMs }) => `fsyncs of ${nodes} take up to ${formatMs(maxMs)}.`,
  fullDisk: ({ nodes }) => `disks of ${nodes} fill up.`,
  failedFsync: ({ nodes }) => `fsyncs of ${nodes} fail.`,
  slowCpu: ({ nodes }, { minSpeed }) => `${nodes} compute at as little as ${minSpeed} × speed.`,
  clockDrift: ({ nodes }, { minRate, maxRate }) =>
    `clocks of ${nodes} run at ${minRate} to ${maxRate} × speed.`,
  clockJump: ({ nodes }, { maxMs }) =>
    `wall clocks of ${nodes} jump by up to ${formatMs(maxMs)}, either way.`,
};

function describeFault<Kind extends FaultKind>(kind: Kind, envelope: Envelope): string {
  const limits = envelope.faults[kind] as FaultLimits[Kind];
  const { nodeKinds: kinds, only } = limits as FaultLimits['crash'] & FaultLimits['loss'];
  const subjects = {
    nodes: kinds === undefined ? 'nodes' : describeRoles(kinds, envelope),
    messages: only?.text ?? 'messages',
  };
  const sentence = FAULT_TEMPLATES[kind](subjects, limits);
  return sentence.charAt(0).toUpperCase() + sentence.slice(1);
}

/** Formats a subject such as `workers and the coordinator`. The templates need it to be plural. */
function describeRoles(kinds: readonly string[], envelope: Envelope): string {
  const isSingletonRole = (kind: string) =>
    kinds.length > 1 && envelope.sizes.every((size) => countsOf(size)[kind] === 1);
  return formatList(
    kinds.map((kind) =>
      isSingletonRole(kind) ? `the ${roleOf(kind, envelope)}` : rolesOf(kind, envelope),
    ),
  );
}

function describeValues(values: readonly unknown[]): string {
  const numbers = values.filter((value) => typeof value === 'number');
  if (numbers.length === values.length) {
    const range = new Set([Math.min(...numbers), Math.max(...numbers)]);
    return [...range].map((n) => n.toLocaleString('en')).join(' to ');
  }
  const format = (value: unknown) => (typeof value === 'string' ? value : JSON.stringify(value));
  return [...new Set(values.map(format))].join(', ');
}

const formatMs = (ms: number) => (ms < 1000 ? `${ms} ms` : `${(ms / 1000).toLocaleString('en')} s`);
