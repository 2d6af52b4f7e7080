/**
 * Converts TLC's messages to a `CheckSummary`, so that they are reported and displayed like this
 * checker's results. It also works for models that only TLC can load.
 */
import { type CheckSummary, type Counts, outcomeOf } from '../check.ts';
import { asTlaError, TlaError } from '../errors.ts';
import { loadModel, type ModelSources } from '../model.ts';
import type { ActionInstance, Finding, Trace } from '../search/finding.ts';
import type { TlaLocation } from '../source.ts';
import { parseConfig } from '../syntax/config.ts';
import { format } from '../values/format.ts';
import type { Value } from '../values/value.ts';
import { CODES, type TlcMessage } from './messages.ts';
import { readState, readValues } from './states.ts';

const VIOLATIONS = new Map<number | undefined, Exclude<Finding['kind'], 'error'>>([
  [CODES.assumption, 'assumption'],
  [CODES.initialInvariant, 'invariant'],
  [CODES.initialProperty, 'initial'],
  [CODES.invariant, 'invariant'],
  [CODES.step, 'step'],
  [CODES.deadlock, 'deadlock'],
  [CODES.temporal, 'temporal'],
  [CODES.postcondition, 'postcondition'],
]);

const LOCATION =
  /line (\d+), col(?:umn)? (\d+) to line \d+, col(?:umn)? \d+ (?:of module|in) (\w+)/gi;
const PROPERTY_NAME =
  /^(?:Invariant|Postcondition|(?:Action |Temporal )?propert(?:y|ies)) (?!line \d)(.+?) (?:is|was|were|at) /i;

/**
 * @returns undefined when the messages end before a verdict
 * @throws {TlaError} when a state cannot be read
 */
export function summaryOf(
  messages: readonly TlcMessage[],
  sources: ModelSources,
): CheckSummary | undefined {
  const errors = messages.filter(({ kind, code }) => kind === 'error' && code !== CODES.behaviour);
  if (errors.length === 0 && lastMessageText(messages, CODES.success) === undefined)
    return undefined;
  const model = tryOrUndefined(() => loadModel(sources));
  const { variables, trace } = traceOf(messages, sources, model?.variables ?? []);
  const findingOf = ({ code, text }: TlcMessage): Finding | 'memory' => {
    if (/^Java ran out of memory/.test(text)) return 'memory';
    const kind = VIOLATIONS.get(code);
    if (kind === undefined)
      return { kind: 'error', error: errorOf(errors, messages, sources), trace };
    if (kind === 'deadlock') return { kind, trace };
    const name =
      PROPERTY_NAME.exec(text)?.[1] ?? (kind === 'assumption' ? 'an ASSUME' : 'a property');
    const symbol = model?.modules.root.find(name);
    const fallback =
      symbol?.kind === 'definition' ? symbol.definition.at : locationInConfig(name, sources);
    return { kind, name, at: locationIn(text, sources) ?? fallback, trace };
  };
  const outcome = outcomeOf(errors[0] && findingOf(errors[0]));
  return {
    ...countsOf(messages),
    variables,
    claims: propertyNamesOf(sources),
    outcome,
    notes: ['checked by TLC'],
  };
}

/** The last counts that TLC reported. */
function countsOf(messages: readonly TlcMessage[]): Counts {
  const progress = lastMessageText(messages, CODES.progress);
  const counts = lastMessageText(messages, CODES.counts) ?? progress;
  const time = lastMessageText(messages, CODES.finished);
  return {
    distinct: numberIn(counts, /(\S+) distinct/),
    generated: numberIn(counts, /(\S+) states generated/),
    depth: numberIn(lastMessageText(messages, CODES.depth) ?? progress, /(\d+)/),
    seconds: numberIn(time, /(\d+)ms/) / 1000,
  };
}

const lastMessageText = (messages: readonly TlcMessage[], messageCode: number) =>
  messages.findLast(({ code }) => code === messageCode)?.text;

/** Ignores thousands separators, which depend on the locale. */
const numberIn = (text: string | undefined, pattern: RegExp) =>
  Number(pattern.exec(text ?? '')?.[1]?.replace(/\D/g, '') ?? 0);

function tryOrUndefined<Result>(attempt: () => Result): Result | undefined {
  try {
    return attempt();
  } catch (error) {
    asTlaError(error);
    return undefined;
  }
}

function propertyNamesOf(sources: ModelSources): CheckSummary['claims'] {
  const config = tryOrUndefined(() => parseConfig(sources.config));
  if (config === undefined) return [`all that ${sources.config.name} names`];
  if (config.specification === undefined && config.next === undefined) return undefined;
  const names = [...config.invariants, ...config.properties].map(({ name }) => name);
  return config.checkDeadlock ? [...names, 'no deadlock'] : names;
}

function locationInConfig(name: string, { config }: ModelSources): TlaLocation {
  const line = config.text.split('\n').findIndex((text) => text.split(/\s+/).includes(name));
  return { source: config, line: Math.max(0, line) + 1, column: 1 };
}

/** The last location that a message mentions, which is the innermost. */
function locationIn(text: string, { specification, read }: ModelSources): TlaLocation | undefined {
  const [, line, column, module] = [...text.matchAll(LOCATION)].at(-1) ?? [];
  if (module === undefined) return undefined;
  const name = `${module}.tla`;
  const source = name === specification.name ? specification : (read(module) ?? { name, text: '' });
  return { source, line: Number(line), column: Number(column) };
}

function errorOf(
  errors: readonly TlcMessage[],
  messages: readonly TlcMessage[],
  sources: ModelSources,
): TlaError {
  const parserOutput = messages.filter(
    ({ kind, text }) =>
      kind === 'preamble' && !/^(Parsing file|Semantic processing|Linting|\s*$)/.test(text),
  );
  const joinTexts = (selection: readonly TlcMessage[]) =>
    selection.map(({ text }) => text).join('\n');
  const message = joinTexts([
    ...errors.filter(({ code }) => code !== CODES.nestedExpression),
    ...parserOutput,
  ]);
  return new TlaError('evaluation', `TLC says: ${message}`, locationIn(joinTexts(errors), sources));
}

function traceOf(
  messages: readonly TlcMessage[],
  sources: ModelSources,
  declaredVariables: readonly string[],
): { readonly variables: readonly string[]; readonly trace: Trace } {
  const stateCodes: readonly unknown[] = [
    CODES.state,
    CODES.initialInvariant,
    CODES.initialProperty,
  ];
  const stateMessages = messages.filter(({ code }) => stateCodes.includes(code));
  // With -continue there is one trace after another.
  const secondTraceStart = stateMessages.findIndex(
    ({ code, text }, i) => i > 0 && (code !== CODES.state || text.startsWith('1:')),
  );
  const states = stateMessages
    .slice(0, secondTraceStart < 0 ? undefined : secondTraceStart)
    .map(({ text }) => {
      // Long arguments of an action take several lines.
      const [head = ''] = /^\d+: <.*? of module \w+>\n|^[^\n]*\n?/s.exec(text) ?? [];
      return { head, state: readState(text.slice(head.length)) };
    });
  const variables = [...(states[0]?.state.keys() ?? declaredVariables)].sort(
    (a, b) => declaredVariables.indexOf(a) - declaredVariables.indexOf(b),
  );
  // With -difftrace a state has only what changed.
  const latestValues = new Map<string, Value>();
  const steps = states.map(({ head, state }, i) => {
    for (const [name, value] of state) latestValues.set(name, value);
    const values = variables.map((name) => latestValues.get(name) as Value);
    return { action: i === 0 ? undefined : actionOf(head, sources), values };
  });
  const loopMessage = messages.find(
    ({ code }) => code === CODES.backToState || code === CODES.stuttering,
  );
  if (loopMessage === undefined || secondTraceStart >= 0) return { variables, trace: { steps } };
  const loopsTo =
    (loopMessage.code === CODES.backToState ? numberIn(loopMessage.text, /(\d+)/) : steps.length) -
    1;
  return { variables, trace: { steps, loopsTo } };
}

/** `2: <Enter(a,1) line 11, col 18 to line 13, col 59 of module Door>` */
function actionOf(head: string, sources: ModelSources): ActionInstance | undefined {
  const [, name, args = ''] = /<([^\s(]+)(?:\((.*)\))? line /s.exec(head) ?? [];
  const at = locationIn(head, sources);
  if (name === undefined || at === undefined) return undefined;
  return { name, args: tryOrUndefined(() => readValues(args).map(format)) ?? [args], at };
}
