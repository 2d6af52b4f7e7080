/** Checks the shape of what the other invariants read, so it comes first. */
import type { InvariantContext, NodeId } from 'faultlab';
import { observedOf } from '../observed.ts';
import type { RaftInvariant } from '../types.ts';

type Fields = Readonly<Record<string, unknown>>;
/** Returns what is wrong with a value, or undefined. */
type Check = (value: Fields, nodes: readonly NodeId[]) => string | undefined;

const quote = (value: unknown) => JSON.stringify(value)?.slice(0, 80) ?? 'missing';
const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

const numbers =
  (...names: readonly string[]): Check =>
  (value) => {
    const name = names.find((each) => !Number.isInteger(value[each]));
    return name && `${name} is ${quote(value[name])}, not a whole number`;
  };

const LISTS = ['voters', 'oldVoters', 'learners'];
const isNodeList = (list: unknown, nodes: readonly NodeId[]) =>
  Array.isArray(list) && list.every((node, i) => nodes.includes(node) && list.indexOf(node) === i);

const configuration: Check = ({ configuration: value }, nodes) => {
  if (!isObject(value)) return `configuration is ${quote(value)}, not an object`;
  const name = LISTS.find((each) => !isNodeList(value[each], nodes));
  return name && `configuration.${name} is ${quote(value[name])}, not a list of different servers`;
};

const all =
  (...checks: readonly Check[]): Check =>
  (value, nodes) =>
    checks.reduce<string | undefined>(
      (problem, check) => problem ?? check(value, nodes),
      undefined,
    );

const entry: Check = all(numbers('term'), (value, nodes) =>
  value.configuration === undefined ? undefined : configuration(value, nodes),
);

const entries: Check = ({ entries: list }, nodes) => {
  if (!Array.isArray(list) || !list.every(isObject))
    return `entries is ${quote(list)}, not a list of entries`;
  return list.map((each) => entry(each, nodes)).find((problem) => problem !== undefined);
};

const STATE = all(numbers('term', 'commitIndex', 'lastLogIndex', 'lastLogTerm'), configuration);

const CHECKS: Readonly<Record<string, Check>> = {
  'request appendEntries': all(
    numbers('term', 'prevLogIndex', 'prevLogTerm', 'leaderCommit'),
    entries,
  ),
  'request installSnapshot': all(
    numbers('term', 'lastIncludedIndex', 'lastIncludedTerm'),
    configuration,
  ),
  'request requestVote': numbers('term', 'lastLogIndex', 'lastLogTerm'),
  'request preVote': numbers('term'),
  'reply preVote': numbers('term'),
  'reply appendEntries': numbers('term'),
  'reply installSnapshot': numbers('term'),
  'reply requestVote': numbers('term'),
  'output apply': all(numbers('index'), entry),
  'output restore': all(numbers('index', 'term'), configuration),
};

function expectShape(context: InvariantContext, what: string, value: unknown, check?: Check): void {
  if (check === undefined) return;
  const problem = isObject(value)
    ? check(value, observedOf(context).nodes)
    : `it is ${quote(value)}, not an object`;
  if (problem === undefined) return;
  context.fail({
    kind: 'contract',
    ruleId: 'well-formed',
    rule: 'States, messages and outputs have the fields of contract.ts',
    evidence: `${what}: ${problem}`,
    lookAt: 'which fields has this contract that the one of the Raft lab lacks?',
  });
}

export const wellFormed: RaftInvariant = {
  name: 'well-formed',
  onState: (node, state, context) => expectShape(context, `inspect() of ${node}`, state, STATE),
  onSend({ kind, method, from, body }, context) {
    expectShape(context, `a ${kind} of ${method} from ${from}`, body, CHECKS[`${kind} ${method}`]);
  },
  onEmit(node, name, value, context) {
    expectShape(context, `${name} of ${node}`, value, CHECKS[`output ${name}`]);
  },
};
