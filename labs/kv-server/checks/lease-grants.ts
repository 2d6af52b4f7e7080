/** Records who was given a lease and when, and checks each grant and each renewal. */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { expectCausalHandover, formatLastWrites } from './causality.ts';
import type { KvServerCluster, KvServerContract } from './types.ts';

export const RENEW_RULE = 'renew tells whether the lock is still held (contract, LeaseLike)';

const TOKEN_ORDER_RULE = {
  kind: 'safety',
  ruleId: 'token-order',
  rule: 'A fencing token is given out once, and is higher than those before (contract, LeaseLike)',
  hint: 'what grows with each holder, and is known to all?',
} as const;

interface Grant {
  readonly token: number;
  readonly client: NodeId;
  readonly requestedAtMs: number;
  readonly atMs: number;
  /** The earliest moment at which the lease can have begun. */
  readonly earliestStartMs: number;
  /** When the client began its last successful renewal. */
  renewedAtMs?: number;
}

interface LastPut {
  readonly client: NodeId;
  readonly version: number;
  readonly atMs: number;
}

const lastPutsOf = (run: Pick<InvariantContext, 'state'>) =>
  run.state('last puts', () => new Map<string, LastPut>());

/** Records the last successful put to each key. It checks nothing. */
export function recordLastPuts(): Invariant<KvServerContract> {
  return {
    name: 'last puts',
    onSend(message, context) {
      if (message.kind !== 'reply' || message.method !== 'put' || !message.body?.ok) return;
      const [key, version] = [message.args?.key, message.body.version];
      const puts = lastPutsOf(context);
      // A server may repeat its reply to a put that happened long ago.
      if (version > (puts.get(key)?.version ?? 0))
        puts.set(key, { client: message.to, version, atMs: context.nowMs });
    },
  };
}

/** `c1 was given token 4 at 1.204 s` */
const describeGrant = (grant: Grant | undefined) =>
  grant === undefined
    ? 'no token was given out'
    : `${grant.client} was given token ${grant.token} at ${formatSeconds(grant.atMs)}`;

export class LeaseGrants {
  readonly #cluster: KvServerCluster;
  readonly #key: string;
  readonly #leaseMs: number;
  readonly #byToken = new Map<number, Grant>();
  /** The grant with the highest token. */
  #latestGrant: Grant | undefined;
  /** The client that was given the lock last, unless it has released it or restarted. */
  holder: NodeId | undefined;

  constructor(cluster: KvServerCluster, key: string, leaseMs: number) {
    this.#key = key;
    this.#cluster = cluster;
    this.#leaseMs = leaseMs;
  }

  describeLatest(): string {
    return `the last lease: ${describeGrant(this.#latestGrant)}`;
  }

  /**
   * Notes that a client asks for the lease, and returns the function that checks its token. A
   * paused client may learn of its grant late, when the token is stale.
   */
  beginAcquire(client: NodeId): (token: number) => void {
    const cluster = this.#cluster;
    const [previousGrant, requestedAtMs] = [this.#latestGrant, cluster.nowMs];
    return (token) => {
      const duplicateGrant = this.#byToken.get(token);
      if (
        duplicateGrant !== undefined ||
        (previousGrant !== undefined && token < previousGrant.token)
      )
        cluster.fail({
          ...TOKEN_ORDER_RULE,
          evidence: `${client} was given token ${token} at ${formatSeconds(cluster.nowMs)}; ${duplicateGrant ? describeGrant(duplicateGrant) : `before it asked, ${describeGrant(previousGrant)}`}`,
          diagram: formatLastWrites(cluster, client),
        });
      const predecessor = previousGrant && {
        client: previousGrant.client,
        atMs: previousGrant.requestedAtMs,
        description: 'asked for it',
      };
      expectCausalHandover(cluster, client, requestedAtMs, predecessor);
      // If the client had to wait, its lease starts no earlier than the put that acquired it.
      const put = lastPutsOf(cluster).get(this.#key);
      const grant = {
        token,
        client,
        requestedAtMs,
        atMs: cluster.nowMs,
        earliestStartMs: Math.max(requestedAtMs, put?.client === client ? put.atMs : 0),
      };
      this.#byToken.set(token, grant);
      if (this.#latestGrant !== undefined && token < this.#latestGrant.token) return;
      this.#expectExpired(client);
      this.#latestGrant = grant;
      this.holder = client;
    };
  }

  /** Records the start of a renewal, and returns the check to run if it succeeds. */
  beginRenew(client: NodeId, token: number | undefined): () => void {
    const cluster = this.#cluster;
    const [latestGrant, requestedAtMs] = [this.#latestGrant, cluster.nowMs];
    return () => {
      const grant = token === undefined ? undefined : this.#byToken.get(token);
      if (grant === undefined) return;
      const isSuperseded = latestGrant !== undefined && latestGrant.token > grant.token;
      // If this lease began after the higher token was granted, blame the token, not the renewal.
      if (isSuperseded && latestGrant.atMs < grant.earliestStartMs)
        cluster.fail({
          ...TOKEN_ORDER_RULE,
          evidence: `${describeGrant(grant)}; before it took the lock, ${describeGrant(latestGrant)}`,
          diagram: formatLastWrites(cluster, client),
        });
      // A higher token was granted before this call began, so this lease was already over.
      if (isSuperseded)
        cluster.fail({
          kind: 'safety',
          ruleId: 'renewed',
          rule: RENEW_RULE,
          evidence: `${client}, with token ${token}, asked at ${formatSeconds(requestedAtMs)} and was told at ${formatSeconds(cluster.nowMs)} that it still holds the lock; ${describeGrant(latestGrant)}`,
          hint: 'what did the server answer to this renewal, and what does that say?',
          diagram: formatLastWrites(cluster, client),
        });
      grant.renewedAtMs = requestedAtMs;
    };
  }

  /** Checks that the previous holder's lease has expired or was released. */
  #expectExpired(nextHolder: NodeId): void {
    const [cluster, lease, holder] = [this.#cluster, this.#latestGrant, this.holder];
    if (holder === undefined || holder === nextHolder || lease === undefined) return;
    const lastRenewalMs = lease.renewedAtMs ?? lease.earliestStartMs;
    if (cluster.nowMs - lastRenewalMs >= this.#leaseMs) return;
    const hasClockJumped = cluster.faultCount('clock') > 0;
    cluster.fail({
      kind: 'safety',
      ruleId: 'lease-taken',
      rule: 'A lease that is renewed in time is not taken away (contract, LeaseLike)',
      evidence: `${holder} ${lease.renewedAtMs === undefined ? 'took' : 'renewed'} its lease of ${this.#leaseMs} ms at ${formatSeconds(lastRenewalMs)}, and ${nextHolder} was given the lock at ${formatSeconds(cluster.nowMs)}`,
      ...(hasClockJumped
        ? {}
        : { hint: 'since when has the holder been silent, and who sees that?' }),
      diagram: formatLastWrites(cluster, nextHolder),
    });
  }
}
