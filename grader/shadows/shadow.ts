/**
 * One shadow: a cluster of its own that branches off a run at a moment. Only one node runs the
 * submission there. The others are stand-ins through which the probe sends its requests, so a
 * shadow has an ordinary trace, in which a note marks the branch.
 */
import { type ClusterOptions, SimCluster } from '../cluster/cluster.ts';
import type { RequestOutcome } from '../cluster/interface.ts';
import type { SimProcess } from '../cluster/process.ts';
import type { NodeId } from '../node.ts';
import { copy, copyStats } from '../realm/copy.ts';
import type { RealmApi } from '../realm/protocol.ts';
import type { NodeRealm } from '../realm/realm.ts';
import type { Rule, ViolationDetails } from '../results/failure.ts';
import { seconds } from '../results/text.ts';
import { changesContent } from '../sim/disk-request.ts';
import { ChoiceKind, keyedBits, type Rng } from '../sim/prng.ts';
import { EVENTS_MAX } from '../sim/simulation.ts';
import type { Diagnoser } from '../trace/failed-run.ts';
import { hashOf } from '../trace/hash.ts';
import type { Moment } from './moments.ts';
import type { Shadow } from './probe.ts';

/** How long the probe waits for a boot or an answer. */
const WAIT_MS = 1000;
/** A request may arrive before its handler is registered, so it is repeated. */
const RETRY_MS = 100;
/** Messages are fast, so that a probe is mostly over before a timer of the node fires. */
const LATENCY_FACTOR = 0.1;
const EARLIER_STEPS = 2;
const CRASH_MODES = ['torn', 'torn', 'lose', 'keep', 'seeded'] as const;

export class ShadowNode implements Shadow {
  readonly node: NodeId;
  readonly cluster: SimCluster;
  outputs: Shadow['outputs'][number][] = [];
  readonly #moment: Moment;
  readonly #process: SimProcess;
  readonly #replies = new Map<number, unknown>();
  #callCount = 0;
  #hasViolated = false;

  /** `options` are those of the run. Its nodes must have ended, as the shadow takes over a realm. */
  constructor(options: ClusterOptions, moment: Moment) {
    const { node, after, nth } = moment.step;
    const index = options.names.indexOf(node);
    const standIn = standInRealm((callId, reply) => this.#replies.set(callId, reply));
    this.node = node;
    this.#moment = moment;
    this.cluster = new SimCluster({
      ...options,
      seed: keyedBits(options.seed, ChoiceKind.shadow, hashOf(after), index, nth),
      realms: options.names.map((_, i) => (i === index && options.realms[i]) || standIn),
      invariants: [],
      latencyFactor: LATENCY_FACTOR,
      eventsMax: moment.position.eventCount + EVENTS_MAX,
      branchesAt: moment.position,
    });
    for (const name of options.names)
      Object.assign(this.cluster.processOf(name), { isUp: true, incarnation: moment.incarnation });
    this.#process = this.cluster.processOf(node);
    this.#process.disk = moment.disk;
    this.#process.clock.jump(moment.wallMs - this.#process.wallMs());
    this.cluster.onEmit((_, name, value) => this.outputs.push({ name, value }));
  }

  get rng(): Rng {
    return this.cluster.rng;
  }

  /** Cuts the power, boots, and runs the probe. @throws {RunEnded} for a finding */
  examine(): void {
    const { cluster, node } = this;
    cluster.noteShadowOf(node);
    if (this.#moment.position.hasCuts) cluster.heal();
    this.#process.crashMode = this.rng.pick(CRASH_MODES);
    this.reboot();
    this.#moment.check(this);
  }

  /** Turns the evidence of this shadow's finding into a statement about the run. */
  asHypothesis(evidence: string): string {
    const premise = `had ${this.node} lost power at ${seconds(this.#moment.position.atUs / 1000)}`;
    return `${premise}, ${this.#hasViolated ? '' : 'it would have failed: '}${evidence}`;
  }

  /** The node's last writes before the power was lost, and its crashes and writes as a shadow. */
  readonly diagnose: Diagnoser = ({ steps, trace, describe }) => {
    const shadowRecords = new Set(trace.slice(this.#moment.position.traceLength));
    const tellingSteps = steps.filter(
      ({ node, cause, effects }) =>
        node === this.node &&
        (cause.kind === 'crash' ||
          effects.some(({ details: { request } }) => request && changesContent(request))),
    );
    const firstIndex = tellingSteps.findIndex(({ cause }) => shadowRecords.has(cause));
    return {
      title: `What ${this.node} wrote before and after it lost power`,
      moments: tellingSteps.slice(Math.max(0, firstIndex - EARLIER_STEPS)).map(describe),
    };
  };

  reboot(): void {
    this.cluster.crash(this.node);
    this.#process.crashMode = 'lose';
    this.outputs = [];
    this.cluster.restart(this.node);
    this.runUntil(() => this.#process.diskQueue.isIdle, WAIT_MS);
  }

  call(from: NodeId, method: string, args: unknown): never {
    const callId = ++this.#callCount;
    for (let ms = 0; ms < WAIT_MS && !this.#replies.has(callId); ms += RETRY_MS) {
      if (ms === 0 || this.#process.inboundCalls.size === 0)
        this.cluster.processOf(from).send(this.node, method, args, callId, 1000 * WAIT_MS);
      this.runUntil(() => this.#replies.has(callId), RETRY_MS);
    }
    return this.#replies.get(callId) as never;
  }

  request(method: string, ...args: unknown[]): RequestOutcome<never> | undefined {
    let outcome: RequestOutcome | undefined;
    this.cluster.request(this.node, method, args, (result) => {
      outcome = result;
    });
    this.runUntil(() => outcome !== undefined, WAIT_MS);
    return outcome as RequestOutcome<never> | undefined;
  }

  inspect(): unknown {
    return this.cluster.inspect(this.node);
  }

  readFile(file: string): string | undefined {
    return this.cluster.readFile(this.node, file);
  }

  runUntil(condition: () => boolean, withinMs: number): boolean {
    return this.cluster.runUntil(condition, withinMs);
  }

  violate(clause: Rule, evidence: string, details?: ViolationDetails): never {
    this.#hasViolated = true;
    const about = { nodes: [this.node], ...details?.about };
    return this.cluster.violate(clause, evidence, { ...details, about });
  }
}

/** The realm of nodes that run no code. They take replies, and answer nothing. */
function standInRealm(resolveCall: RealmApi['resolveCall']): NodeRealm {
  const api = { copy, copyStats, resolveCall, deliver: () => true, inspect: () => undefined };
  return { api: api as Partial<RealmApi> as RealmApi, attach: () => undefined, drain() {} };
}
