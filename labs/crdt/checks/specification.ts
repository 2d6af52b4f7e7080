/**
 * The specification of the CRDTs of part A. A replica's value is a function of the operations that
 * it knows and of the causal order among them, however a submission stores them.
 */
import type { Cluster, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { TypeName } from '../contract.ts';
import { clauses } from './clauses.ts';
import { describeOperation, formatValue, quoteIfNeeded } from './format.ts';

export const isString = (value: unknown): value is string => typeof value === 'string';

/** An operation, with the ids of the operations that its replica knew: its causal past. */
export interface RecordedOperation {
  readonly id: number;
  readonly node: NodeId;
  readonly atMs: number;
  readonly type: TypeName;
  readonly method: string;
  readonly args: readonly (string | number)[];
  readonly answer: unknown;
  readonly causalPast: ReadonlySet<number>;
  /** The ids of the writes that were live on its replica, and that it replaces or removes. */
  readonly replacedIds: readonly number[];
}

type Call = Pick<RecordedOperation, 'type' | 'method' | 'args'>;

/** The value of a replica at one moment, with the operations that it knows. */
export interface Observation {
  readonly node: NodeId;
  readonly type: TypeName;
  readonly knownOperations: readonly RecordedOperation[];
  readonly observedValue: unknown;
}

const WRITE_METHODS = new Set(['add', 'write', 'set']);
const REPLACING_METHODS = new Set(['remove', 'clear', 'write', 'set', 'delete']);

/** The key that an operation affects. A register is treated as a map with one key. */
const keyOf = ({ type, args: [first] }: Call) => (type === 'register' ? '' : String(first));
const writtenValueOf = ({ args }: RecordedOperation) => String(args.at(-1));

/** Whether a call replaces or removes a write, provided that its replica knows the write. */
const supersedes = (call: Call, write: Call) =>
  REPLACING_METHODS.has(call.method) && (call.method === 'clear' || keyOf(call) === keyOf(write));

/** The writes that no causally later operation has replaced or removed. */
function liveWrites(knownOperations: readonly RecordedOperation[]): RecordedOperation[] {
  const replacedIds = new Set<number>();
  for (const operation of knownOperations)
    for (const id of operation.replacedIds) replacedIds.add(id);
  return knownOperations.filter(
    ({ id, method }) => WRITE_METHODS.has(method) && !replacedIds.has(id),
  );
}

/** The ids of the writes that a call replaces or removes on a replica with these operations. */
export const writesReplacedBy = (
  call: Call,
  knownOperations: readonly RecordedOperation[],
): number[] =>
  liveWrites(knownOperations)
    .filter((write) => supersedes(call, write))
    .map(({ id }) => id);

/** Fails the run if a replica's value differs from the specified one. */
export function expectSpecifiedValue(cluster: Cluster, observation: Observation): void {
  if (observation.type === 'counter') expectSum(cluster, observation);
  else expectEntries(cluster, observation);
}

function expectEntries(cluster: Cluster, observation: Observation): void {
  const entries = entriesOf(observation);
  if (entries === undefined) failMalformed(cluster, observation);
  const live = liveWrites(observation.knownOperations);
  for (const [key, value] of entries) {
    const writes = live.filter((write) => keyOf(write) === key && writtenValueOf(write) === value);
    if (writes.length === 0) failResurrected(cluster, observation, key, value);
    const occurrences = entries.filter((entry) => entry[0] === key && entry[1] === value);
    if (occurrences.length > (observation.type === 'register' ? writes.length : 1))
      failMalformed(cluster, observation);
  }
  // A map needs to show only one value for each key.
  const isVisible = (write: RecordedOperation) =>
    entries.some(
      ([key, value]) =>
        key === keyOf(write) && (observation.type === 'map' || value === writtenValueOf(write)),
    );
  const missing = live.find((write) => !isVisible(write));
  if (missing !== undefined) failLostWrite(cluster, observation, missing);
}

function expectSum(cluster: Cluster, { node, knownOperations, observedValue }: Observation): void {
  const sum = knownOperations.reduce((total, { args: [amount] }) => total + Number(amount), 0);
  if (observedValue === sum) return;
  const terms = knownOperations.map(({ node: origin, args: [amount] }) => `${amount} on ${origin}`);
  cluster.violate(
    clauses.sum,
    `${node} shows ${formatValue('counter', observedValue)} at ${formatSeconds(cluster.nowMs)}; it knows of ${terms.slice(-6).join(', ')}${terms.length > 6 ? ' and earlier ones' : ''}, which makes ${sum}`,
  );
}

/**
 * The value as key-value pairs; a set's keys are its elements. Undefined if it has the wrong shape.
 */
function entriesOf({
  type,
  observedValue,
}: Observation): (readonly [string, string])[] | undefined {
  if (type === 'map') {
    if (typeof observedValue !== 'object' || observedValue === null || Array.isArray(observedValue))
      return undefined;
    const entries = Object.entries(observedValue);
    return entries.every(([, value]) => isString(value)) ? entries : undefined;
  }
  const values = type === 'set' ? observedValue : (observedValue as { all?: unknown } | null)?.all;
  if (!Array.isArray(values) || !values.every(isString)) return undefined;
  return values.map((value) => (type === 'set' ? [value, value] : ['', value]));
}

function failMalformed(cluster: Cluster, { node, type, observedValue }: Observation): never {
  return cluster.violate(
    clauses.noValue,
    `${node} shows ${formatValue(type, observedValue)} as its ${type} at ${formatSeconds(cluster.nowMs)}`,
    { hint: 'what does value return here, and is anything in it twice?' },
  );
}

function failResurrected(
  cluster: Cluster,
  observation: Observation,
  key: string,
  value: string,
): never {
  const { node, type, knownOperations, observedValue } = observation;
  const writes = knownOperations.filter(
    (operation) =>
      WRITE_METHODS.has(operation.method) &&
      keyOf(operation) === key &&
      writtenValueOf(operation) === value,
  );
  const supersedingOperation = knownOperations.findLast(({ replacedIds }) =>
    writes.some(({ id }) => replacedIds.includes(id)),
  );
  const reason = supersedingOperation
    ? `${supersedingOperation.node} ${describeOperation(supersedingOperation)} at ${formatSeconds(supersedingOperation.atMs)}, knowing of ${quoteIfNeeded(value)}`
    : `nothing that ${node} knows has written ${quoteIfNeeded(value)}`;
  return cluster.violate(
    clauses.back,
    `${node} shows ${formatValue(type, observedValue)} at ${formatSeconds(cluster.nowMs)}; ${reason}`,
    { about: { values: [value] } },
  );
}

function failLostWrite(
  cluster: Cluster,
  observation: Observation,
  write: RecordedOperation,
): never {
  const { node, type, knownOperations, observedValue } = observation;
  const concurrent = knownOperations.findLast(
    (operation) =>
      supersedes(operation, write) &&
      !operation.causalPast.has(write.id) &&
      !write.causalPast.has(operation.id) &&
      operation.id !== write.id,
  );
  const concurrentText = concurrent
    ? `${concurrent.node} ${describeOperation(concurrent)} at ${formatSeconds(concurrent.atMs)}, without knowing of that`
    : 'nobody has removed or replaced it';
  return cluster.violate(
    clauses.lost,
    `${node} shows ${formatValue(type, observedValue)} at ${formatSeconds(cluster.nowMs)}; ${write.node} ${describeOperation(write)} at ${formatSeconds(write.atMs)}, and ${concurrentText}`,
    { about: { values: [writtenValueOf(write)] } },
  );
}

/**
 * The choice among concurrent values, on which replicas with the same operations must agree.
 * Undefined for types that choose nothing.
 */
export function conflictWinnerOf({ type, observedValue }: Observation): string | undefined {
  if (type === 'register') return String((observedValue as { value?: unknown }).value);
  if (type !== 'map' && type !== 'names') return undefined;
  const entries = Object.entries(observedValue ?? {});
  return entries
    .map(([key, value]) => `${key}: ${value}`)
    .sort()
    .join(', ');
}

/** A register's `value()` must be one of `all()`, or null if that is empty. */
export function expectRegisterValue(
  cluster: Cluster,
  { node, type, observedValue }: Observation,
): void {
  if (type !== 'register') return;
  const { value, all } = observedValue as { value: unknown; all: readonly unknown[] };
  if (all.length === 0 ? value === null : all.includes(value)) return;
  cluster.violate(
    clauses.noValue,
    `${node} shows ${formatValue(type, observedValue)} at ${formatSeconds(cluster.nowMs)}`,
    { hint: 'are value() and all() made from the same data?' },
  );
}
