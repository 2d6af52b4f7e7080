/** Checks a run against the specification that its lab names, and describes the first event that it does not allow. */
import { framesOf, type Loaded, sourceLines } from '../../grader/bundler/load.ts';
import type { Conformance } from '../../grader/lab/conformance.ts';
import { plain } from '../../grader/results/plain.ts';
import { seconds, wrap } from '../../grader/results/text.ts';
import type { Run } from '../../grader/runners/simulation/run.ts';
import { firstRefused } from '../../grader/runners/specification/follow.ts';
import { modulesOf } from '../../grader/runners/specification/open.ts';
import type { TraceRecord } from '../../grader/trace/trace.ts';

/** Of the text behind a label. */
const [COLUMN, WIDTH] = [15, 65];
const LINES_MAX = 3;

interface Deviation {
  readonly event: TraceRecord;
  readonly request?: TraceRecord | undefined;
  readonly rule: string;
  readonly evidence: string;
  /** The action that the event would be, with the place of the rule. */
  readonly action?: string;
}

/** `steps` counts those that are allowed. The run must have its trace. */
export function conformance(
  specification: Conformance,
  { trace, names }: Pick<Run, 'trace' | 'names'>,
): {
  steps: number;
  deviation?: Deviation;
} {
  const { steps, malformed } = specification.stepsOf(trace);
  const modules = modulesOf(specification.lab);
  const read = (module: string) => {
    const text = modules[`${module}.tla`];
    return text === undefined ? undefined : { name: `${module}.tla`, text };
  };
  const refused = firstRefused(
    { module: specification.module, constants: specification.constants(names), read },
    steps.map(({ call }) => call),
  );
  const step = refused && steps[refused.index];
  if (refused === undefined || step === undefined) {
    const rule = 'Messages and outputs have the fields of contract.ts';
    return { steps: steps.length, ...(malformed && { deviation: { ...malformed, rule } }) };
  }
  const { index, rule, evidence } = refused;
  const line = read(specification.module)?.text.split(rule)[0]?.split('\n').length;
  const action = `${step.call[0]}, labs/${specification.lab}/modules/${specification.module}.tla:${line}`;
  return {
    steps: index,
    deviation: { event: step.event, request: step.request, rule, evidence, action },
  };
}

export function deviationLines(deviation: Deviation, loaded: Loaded): string[] {
  const { event, request, rule, evidence, action } = deviation;
  const [label, places] = placesOf(deviation, loaded);
  const sourceOf = sourceLines(loaded);
  const code = places
    .slice(0, LINES_MAX)
    .flatMap((place) => [plain(place), `  ${cut(plain(sourceOf(place).trim()), WIDTH - 2)}`]);
  return [
    ...labelled('Request', request === undefined ? [] : told(request)),
    ...labelled('Event', told(event)),
    ...labelled(label, code),
    ...labelled('Broken rule', wrap(rule, WIDTH)),
    ...labelled('Evidence', wrap(plain(evidence), WIDTH)),
    ...labelled('Action', action === undefined ? [] : [action]),
  ];
}

/** The words of a message name its nodes. Spaces in its JSON let it be wrapped between fields. */
function told({ atMs, node, text, facts }: TraceRecord): string[] {
  const words = `${seconds(atMs)} ${facts.wire ? '' : `${node} `}${text.replaceAll(',"', ', "')}`;
  return wrap(cut(plain(words), LINES_MAX * WIDTH), WIDTH);
}

/** A request has a stack. A reply leaves when its handler has returned, so the text says where that is. */
function placesOf(
  { event, request }: Deviation,
  loaded: Loaded,
): [label: string, places: readonly string[]] {
  const { stack, emitted, wire = request?.facts.wire } = event.facts;
  if (stack?.stack !== undefined) return ['Sent at', framesOf(loaded)(stack.stack)];
  if (emitted !== undefined) return ['Emitted at', callsIn(loaded, 'emit', emitted.name)];
  return ['Handled at', wire === undefined ? [] : callsIn(loaded, 'serve', wire.method)];
}

/** The places of `method('name'`. */
function callsIn({ map }: Loaded, method: string, name: string): string[] {
  const { sources, sourcesContent } = JSON.parse(map) as Record<
    'sources' | 'sourcesContent',
    string[]
  >;
  const call = new RegExp(String.raw`\b${method}\(\s*\W${name}\W`, 'g');
  return sourcesContent.flatMap((text, i) =>
    [...text.matchAll(call)].map(
      ({ index }) => `${sources[i]}:${text.slice(0, index).split('\n').length}`,
    ),
  );
}

export const labelled = (label: string, lines: readonly string[]) =>
  lines.map((line, i) => (i === 0 ? `  ${label}` : '').padEnd(COLUMN) + line);

const cut = (text: string, most: number) =>
  text.length > most ? `${text.slice(0, most - 1)}…` : text;
