/**
 * The specification of the CRDTs of part A. A replica's value is a function of the operations that
 * it knows and of the causal order among them, however a submission stores them.
 */
import type { Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { TypeName } from '../contract.ts';
import { describeOperation, formatValue } from '../feedback/format.ts';

/** An operation, with the ids of the operations that its replica knew: its causal past. */
export interface RecordedOperation {
  readonly id: number;
  readonly node: NodeId;
  readonly atMs: number;
  readonly type: TypeName;
  readonly method: string;
  readonly args: readonly (string | number)[];
  readonly answer: unknown;
  readonly known: ReadonlySet<number>;
}

/** The value of a replica at one moment, with the operations that it knows. */
export interface Observation {
  readonly node: NodeId;
  readonly type: TypeName;
  readonly known: readonly RecordedOperation[];
  readonly shownValue: unknown;
}

const WRITE_METHODS = new Set(['add', 'write', 'set']);
const REPLACING_METHODS = new Set(['remove', 'clear', 'write', 'set', 'delete']);

/** The key that an operation affects. A register is treated as a map with one key. */
const keyOf = ({ type, args: [first] }: RecordedOperation) =>
  type === 'register' ? '' : String(first);
const writtenValueOf = ({ args }: RecordedOperation) => String(args.at(-1));

const replaces = (later: RecordedOperation, write: RecordedOperation) =>
  REPLACING_METHODS.has(later.method) &&
  later.known.has(write.id) &&
  (later.method === 'clear' || keyOf(later) === keyOf(write));

/** The writes that no causally later operation has replaced or removed. */
const liveWrites = (known: readonly RecordedOperation[]): RecordedOperation[] =>
  known.filter(
    (write) => WRITE_METHODS.has(write.method) && !known.some((later) => replaces(later, write)),
  );

/** Fails the run if a replica's value differs from the specified one. */
export function expectSpecifiedValue(cluster: Cluster, observation: Observation): void {
  if (observation.type === 'counter') expectSum(cluster, observation);
  else expectEntries(cluster, observation);
}

function expectEntries(cluster: Cluster, observation: Observation): void {
  const entries = entriesOf(observation);
  const texts = entries?.map(String);
  if (entries === undefined || new Set(texts).size < entries.length) {
    cluster.fail({
      kind: 'contract',
      ruleId: 'no-value',
      rule: 'What a replica shows is what the contract says of its type (contract, Part A)',
      evidence: `${observation.node} shows ${formatValue(observation.type, observation.shownValue)} as its ${observation.type} at ${formatSeconds(cluster.nowMs)}`,
      lookAt: 'what does value return here, and is anything in it twice?',
    });
  }
  const live = liveWrites(observation.known);
  for (const [key, value] of entries) {
    const isLive = live.some((write) => keyOf(write) === key && writtenValueOf(write) === value);
    if (!isLive) failResurrected(cluster, observation, key, value);
  }
  // A map needs to show only one value for each key.
  const isShown = (write: RecordedOperation) =>
    entries.some(
      ([key, value]) =>
        key === keyOf(write) && (observation.type === 'map' || value === writtenValueOf(write)),
    );
  const missing = live.find((write) => !isShown(write));
  if (missing !== undefined) failLostWrite(cluster, observation, missing);
}

function expectSum(cluster: Cluster, { node, known, shownValue }: Observation): void {
  const sum = known.reduce((all, { args: [amount] }) => all + Number(amount), 0);
  if (shownValue === sum) return;
  const terms = known.map(({ node: by, args: [amount] }) => `${amount} on ${by}`);
  cluster.fail({
    kind: 'safety',
    ruleId: 'sum',
    rule: 'A counter shows the sum of the additions that its replica knows (contract, CounterLike)',
    evidence: `${node} shows ${formatValue('counter', shownValue)} at ${formatSeconds(cluster.nowMs)}; it knows of ${terms.slice(-6).join(', ')}${terms.length > 6 ? ' and earlier ones' : ''}, which makes ${sum}`,
  });
}

/**
 * The value as key-value pairs; a set's keys are its elements. Undefined if it has the wrong shape.
 */
function entriesOf({ type, shownValue }: Observation): (readonly [string, string])[] | undefined {
  const isString = (value: unknown): value is string => typeof value === 'string';
  if (type === 'map') {
    if (typeof shownValue !== 'object' || shownValue === null || Array.isArray(shownValue))
      return undefined;
    const entries = Object.entries(shownValue);
    return entries.every(([, value]) => isString(value)) ? entries : undefined;
  }
  const all = type === 'set' ? shownValue : (shownValue as { all?: unknown } | null)?.all;
  if (!Array.isArray(all) || !all.every(isString)) return undefined;
  return all.map((value) => (type === 'set' ? [value, value] : ['', value]));
}

function failResurrected(
  cluster: Cluster,
  observation: Observation,
  key: string,
  value: string,
): never {
  const { node, type, known, shownValue } = observation;
  const writes = known.filter(
    (operation) =>
      WRITE_METHODS.has(operation.method) &&
      keyOf(operation) === key &&
      writtenValueOf(operation) === value,
  );
  const later = known.findLast((operation) => writes.some((write) => replaces(operation, write)));
  const reason = later
    ? `${later.node} ${describeOperation(later)} at ${formatSeconds(later.atMs)}, knowing of ${value}`
    : `nothing that ${node} knows has written ${value}`;
  return cluster.fail({
    kind: 'safety',
    ruleId: 'back',
    rule: 'What was removed or replaced by a replica that knew of it is gone (contract, Part A)',
    evidence: `${node} shows ${formatValue(type, shownValue)} at ${formatSeconds(cluster.nowMs)}; ${reason}`,
    lookAt:
      'how does a replica learn that something is gone, and how does it not forget that again?',
  });
}

function failLostWrite(
  cluster: Cluster,
  observation: Observation,
  write: RecordedOperation,
): never {
  const { node, type, known, shownValue } = observation;
  const concurrent = known.findLast(
    (operation) =>
      REPLACING_METHODS.has(operation.method) &&
      !operation.known.has(write.id) &&
      !write.known.has(operation.id) &&
      operation.id !== write.id &&
      (operation.method === 'clear' || keyOf(operation) === keyOf(write)),
  );
  const concurrentText = concurrent
    ? `${concurrent.node} ${describeOperation(concurrent)} at ${formatSeconds(concurrent.atMs)}, without knowing of that`
    : 'nobody has removed or replaced it';
  return cluster.fail({
    kind: 'safety',
    ruleId: 'lost',
    rule: 'What was written stays until a replica that knows of it removes or replaces it (contract, Part A)',
    evidence: `${node} shows ${formatValue(type, shownValue)} at ${formatSeconds(cluster.nowMs)}; ${write.node} ${describeOperation(write)} at ${formatSeconds(write.atMs)}, and ${concurrentText}`,
    lookAt: 'what had the other replica seen when it removed or replaced something?',
  });
}

/**
 * The choice among concurrent values, on which replicas with the same operations must agree.
 * Undefined for types that choose nothing.
 */
export function choiceOf({ type, shownValue }: Observation): string | undefined {
  if (type === 'register') return String((shownValue as { value?: unknown }).value);
  if (type !== 'map' && type !== 'names') return undefined;
  const entries = Object.entries(shownValue ?? {});
  return entries
    .map(([key, value]) => `${key}: ${value}`)
    .sort()
    .join(', ');
}

/** A register's `value()` must be one of `all()`, or null if that is empty. */
export function expectRegisterValue(
  cluster: Cluster,
  { node, type, shownValue }: Observation,
): void {
  if (type !== 'register') return;
  const { value, all } = shownValue as { value: unknown; all: readonly unknown[] };
  cluster.expect(all.length === 0 ? value === null : all.includes(value), {
    kind: 'safety',
    ruleId: 'no-value',
    rule: 'The value of a register is one of those that stand (contract, RegisterLike.value)',
    evidence: `${node} shows ${formatValue(type, shownValue)} at ${formatSeconds(cluster.nowMs)}`,
    lookAt: 'are value() and all() made from the same data?',
  });
}
