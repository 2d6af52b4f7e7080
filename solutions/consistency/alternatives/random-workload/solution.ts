/**
 * An alternative way to classify: one generated workload that nearly fills the budget, with clients
 * and nodes drawn at random.
 */
import {
  type ClientName,
  GUARANTEES,
  type Guarantee,
  type NodeName,
  type Operation,
  type Run,
  read,
  write,
} from '../../contract.ts';

export { audit, classifyIsolation } from '../../classify.ts';

const shuffled = <T>(items: readonly T[]) =>
  items
    .map((item) => ({ item, rank: Math.random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);

/** A write and a read on one node, then a read or write on another. Observers read all keys. */
function round(number: number): Operation[] {
  const [writer, reader, ...observers] = shuffled<ClientName>(['c1', 'c2', 'c3', 'c4']);
  const nodes = shuffled<NodeName>(['n1', 'n2', 'n3']);
  const [a, b] = [`a${number}`, `b${number}`];
  const all = [read(a), read(b)];
  const roamingClient = [writer, reader, observers[1]][number % 3];
  const steps = [
    { client: writer, node: nodes[0], do: [write(a, number)] },
    { client: reader, node: nodes[0], do: all },
    { client: roamingClient, node: nodes[1], do: number % 2 ? all : [write(b, number)] },
    { client: observers[0], node: nodes[1], do: all },
    { client: observers[1], node: nodes[2], do: all },
  ];
  return steps.map(
    (step, i) => ({ ...step, atMs: 1000 * number + 35 * i + 5 * Math.random() }) as Operation,
  );
}

export async function classify(run: Run<Guarantee>) {
  const rounds = Array.from({ length: 12 }, (_, number) => round(number));
  const broken = await run({ operations: shuffled(rounds.flat()) });
  return GUARANTEES.filter((claim) => !broken.includes(claim));
}
