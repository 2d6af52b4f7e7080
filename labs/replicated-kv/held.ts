/**
 * What a follower has said that it has, held against its log. A refusal proves nothing: a disk may be in
 * trouble, or an earlier append under way. So the replica itself is asked, through `contents`.
 */
import type { Cluster, Invariant, InvariantContext, NodeId, WireMessage } from 'faultlab';
import { s } from '../kit/words.ts';
import type { AppendArgs, AppendReply, Entry, Epoch, InstallArgs, LogIndex } from './contract.ts';

/** `end`: the last index that the replica has confirmed to the primary of `epoch`. */
interface Told {
  readonly epoch: Epoch;
  readonly end: LogIndex;
  readonly atMs: number;
}

/** An append that comes again may be on its way when the first one is confirmed. */
const AGAIN_MS = 50;

class Ledger {
  /** The log of each primary, as far as it has sent it: the entries of each key, in order. */
  readonly #logs = new Map<Epoch, Map<string, Entry[]>>();
  readonly #told = new Map<NodeId, Told>();
  /** The latest epoch in which a replica was sent a part of a log. */
  readonly #heard = new Map<NodeId, Epoch>();
  /** The last index that was sent to a replica and reached it. */
  readonly #reached = new Map<NodeId, LogIndex>();
  /** What last happened to a replica that may have cost it something. */
  readonly #since = new Map<NodeId, { readonly what: string; readonly atMs: number }>();

  noteSent({ method, body }: WireMessage): void {
    if (method !== 'append') return;
    const { epoch, entries } = body as AppendArgs;
    const log = this.#logs.get(epoch) ?? new Map<string, Entry[]>();
    this.#logs.set(epoch, log);
    for (const entry of entries) {
      if (entry.key === null) continue;
      const ofKey = log.get(entry.key) ?? [];
      const before = ofKey.findLastIndex(({ index }) => index <= entry.index);
      if (ofKey[before]?.index !== entry.index) ofKey.splice(before + 1, 0, entry);
      log.set(entry.key, ofKey);
    }
  }

  noteDelivered({ method, to, body }: WireMessage, atMs: number): void {
    const { epoch } = body as AppendArgs | InstallArgs;
    this.#heard.set(to, Math.max(epoch, this.#heard.get(to) ?? 0));
    const { entries = [], snapshot } = body as Partial<AppendArgs & InstallArgs>;
    const [first, last] = [entries[0], snapshot ?? entries.at(-1)];
    if (last === undefined) return;
    const reached = this.#reached.get(to) ?? 0;
    this.#reached.set(to, Math.max(reached, last.index));
    if (last.index > reached) return;
    const which = !first || first === last ? `${last.index}` : `${first.index} to ${last.index}`;
    const what = `${method === 'install' ? 'a snapshot' : 'an append'} of index ${which} had come late, or again`;
    this.#since.set(to, { what, atMs });
  }

  noteReply({ method, from, args, body }: WireMessage, atMs: number): void {
    if (!(body as AppendReply).ok) return;
    const { epoch } = args as AppendArgs | InstallArgs;
    const { prev, entries = [], snapshot } = args as Partial<AppendArgs & InstallArgs>;
    const end = (method === 'install' ? snapshot : (entries.at(-1) ?? prev))?.index ?? 0;
    const before = this.#told.get(from);
    if (before && (before.epoch > epoch || (before.epoch === epoch && before.end >= end))) return;
    this.#told.set(from, { epoch, end, atMs });
  }

  noteCrash(node: NodeId, atMs: number): void {
    this.#since.set(node, { what: 'it had crashed', atMs });
  }

  /** Asks a replica for its values, and demands all that it has confirmed. */
  expectHeld(cluster: Cluster, node: NodeId): void {
    const told = this.#told.get(node);
    if (told === undefined || !cluster.isUp(node) || cluster.isPaused(node)) return;
    cluster.request(node, 'contents', [], (outcome) => {
      // Another primary may have replaced the end of this log.
      if (!outcome.ok || !outcome.value || (this.#heard.get(node) ?? 0) > told.epoch) return;
      const values = outcome.value as Readonly<Record<string, string>>;
      const lost = this.#lostFrom(values, told);
      if (lost === undefined) return;
      const { key, index } = lost;
      const found = key !== null && values[key];
      const last = this.#since.get(node);
      const since = last && last.atMs >= told.atMs - AGAIN_MS ? last.what : undefined;
      cluster.fail({
        kind: 'safety',
        ruleId: 'copy-forgotten',
        rule: 'A follower that has said ok has the log of the primary up to there, durably (contract, AppendReply)',
        evidence: `at ${s(told.atMs)} ${node} said that it had index ${told.end} (epoch ${told.epoch}); at ${s(cluster.nowMs)} it no longer had ${key}=${lost.value} (index ${index}), but ${found ? `${found}, an older value` : 'nothing there'}${since === undefined ? '' : `; ${since}`}`,
        lookAt: since?.endsWith('again')
          ? 'what does a follower do with what it has already, and with what follows that?'
          : 'where was this entry when the follower said ok, and what has become of it since?',
      });
    });
  }

  /** The last entry of a key that is gone: the replica has nothing there, or the value of an earlier one. */
  #lostFrom(values: Readonly<Record<string, string>>, { epoch, end }: Told): Entry | undefined {
    for (const [key, entries] of this.#logs.get(epoch) ?? []) {
      const last = entries.findLast(({ index }) => index <= end);
      const found = entries.findLast(({ value }) => value === values[key]);
      const isOlder = found !== undefined && last !== undefined && found.index < last.index;
      if (last !== undefined && (values[key] === undefined || isOlder)) return last;
    }
    return undefined;
  }
}

const ledgerOf = (run: Pick<Cluster, 'state'>) => run.state('ledger', () => new Ledger());
const isOfLog = ({ method }: WireMessage) => method === 'append' || method === 'install';

export function listen(): Invariant {
  return {
    name: 'ledger',
    onSend(message, watch: InvariantContext) {
      if (!isOfLog(message)) return;
      if (message.kind === 'request') ledgerOf(watch).noteSent(message);
      else ledgerOf(watch).noteReply(message, watch.nowMs);
    },
    onDeliver(message, watch: InvariantContext) {
      if (message.kind !== 'request' || !isOfLog(message)) return;
      ledgerOf(watch).noteDelivered(message, watch.nowMs);
    },
    onCrash: (node, watch: InvariantContext) => ledgerOf(watch).noteCrash(node, watch.nowMs),
  };
}

/** For the filter of a scenario: whoever answers an append or a snapshot is asked at once what it has. */
export function askWhoAnswers(cluster: Cluster, message: WireMessage): void {
  if (message.kind !== 'reply' || !isOfLog(message)) return;
  cluster.after(0, () => askWhatItHas(cluster, message.from));
}

export function askWhatItHas(cluster: Cluster, node: NodeId): void {
  ledgerOf(cluster).expectHeld(cluster, node);
}
