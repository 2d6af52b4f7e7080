/**
 * Names of simulated processes: a letter for what kind of program it runs, and a number. `n1`, `n2`
 * … are the nodes that a lab is about; `c1`, `c2` … are its clients, where the student writes those.
 */
import type { NodeId } from '../node.ts';
import { Choice, keyedBits, Stream } from './prng.ts';

/** How many processes of each kind: `3` for three nodes, or `{ n: 3, c: 2 }`. */
export type NodeCounts = number | Readonly<Record<string, number>>;

const NODE = 'n';
const CLIENT = 'c';

/** `{ n: 2, c: 1 }` → n1, n2, c1. */
export function namesOf(crew: NodeCounts): NodeId[] {
  const counts = typeof crew === 'number' ? { [NODE]: crew } : crew;
  return Object.entries(counts).flatMap(([kind, count]) =>
    Array.from({ length: count }, (_, i) => `${kind}${i + 1}`),
  );
}

/** The nodes of a run by their places in the scenario: `n1` is what the first node is called. */
export interface NodeIds extends Readonly<Record<`${Letter}${Digit}`, NodeId>> {}

type Letter =
  | ('a' | 'b' | 'c' | 'd' | 'e' | 'f' | 'g' | 'h' | 'i' | 'j' | 'k' | 'l' | 'm')
  | ('n' | 'o' | 'p' | 'q' | 'r' | 's' | 't' | 'u' | 'v' | 'w' | 'x' | 'y' | 'z');
type Digit = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9;

/**
 * What the nodes are called in the run of a seed. Those of the kinds in `drawn` get numbers that no
 * program can know in advance: `n4`, `n7`, `n2`. A larger crew begins with the same names.
 */
export function namesFor(crew: NodeCounts, seed: number, drawn: readonly string[] = []): NodeId[] {
  const places = namesOf(crew);
  const numbers = new Map(drawn.map((kind) => [kind, numbersOf(kind, places, seed)]));
  return places.map((place) => {
    const kind = kindOf(place);
    const number = numbers.get(kind)?.[Number(place.slice(kind.length)) - 1];
    return number === undefined ? place : `${kind}${number}`;
  });
}

/** One digit as long as there are enough of them: names are read often. */
function numbersOf(kind: string, places: readonly NodeId[], seed: number): number[] {
  const count = places.filter((place) => kindOf(place) === kind).length;
  const highest = count < 10 ? 9 : 10 ** String(count).length - 1;
  const draw = new Stream(keyedBits(seed, Choice.names, kind.charCodeAt(0), highest, 0));
  return draw.shuffle(Array.from({ length: highest }, (_, i) => i + 1));
}

/** Places and names, which are in the same order. */
export function castOf(crew: NodeCounts, names: readonly NodeId[]): NodeIds {
  return Object.fromEntries(namesOf(crew).map((place, i) => [place, names[i]])) as NodeIds;
}

/** With more nodes than this, no run is shrunk by leaving nodes out. */
export const FLEET = 64;

export const isFleet = (crew: NodeCounts): boolean => namesOf(crew).length > FLEET;

/** `n12` → `n`. Asked for each message, where a regular expression would show. */
export function kindOf(id: NodeId): string {
  let end = id.length;
  while (end > 0 && isDigit(id.charCodeAt(end - 1))) end--;
  return id.slice(0, end);
}

const isDigit = (code: number) => code >= 0x30 && code <= 0x39;

export const isClient = (id: NodeId): boolean => kindOf(id) === CLIENT;

/** Whom the steps of a plan can name as clients. */
export const clientsOf = (cast: NodeIds): NodeId[] =>
  Object.entries<NodeId>(cast).flatMap(([place, name]) => (isClient(place) ? [name] : []));

/** By kind of node, which kinds it knows. */
export type Acquaintances = Readonly<Record<string, readonly string[]>>;

/**
 * Whom a process knows: all others but clients, which come and go and are not addressed; or, when
 * kinds are given for its own, the processes of those kinds.
 */
export function peersOf(id: NodeId, all: readonly NodeId[], known: Acquaintances = {}): NodeId[] {
  const kinds = known[kindOf(id)];
  return all.filter((other) => {
    return other !== id && (kinds === undefined ? !isClient(other) : kinds.includes(kindOf(other)));
  });
}
