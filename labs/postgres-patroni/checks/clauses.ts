/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { lastingClause } from '../../kit/postgres-next-day.ts';

const CONFIGURE = 'After `configure(cluster)`, which is called on a healthy cluster';
const FIND_PRIMARY = 'For `findPrimary(cluster)`, while Patroni may hang on one node';
const RAISE_MAX_CONNECTIONS = 'For `raiseMaxConnections(cluster, limit)`, while a client writes';

export const clauses = defineClauses({
  finishes: {
    text: 'Every function finishes within two minutes, and without an error. The servers answer afterwards.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  losesNothing: {
    text: 'No acknowledged write is lost. Only `repair`, which is called when there is no leader and nodes are down or have lost their disk, may give up writes: those that no disk holds any more.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  clusterUnhealthy: {
    text: 'Soon after a function has returned, one node is the primary and holds the leader lock, and both others stream from it. This does not apply to `findPrimary`.',
    headline: 'One node leads, and both others stream from it.',
    hint: 'which nodes are missing, and what do the others log that they wait for?',
  },
  configChanged: {
    text: 'After `repair` and `raiseMaxConnections`, the dynamic configuration is as it was before, but for `max_connections`.',
    hint: 'what would the next failover do with this configuration?',
  },
  lasts: {
    ...lastingClause('a function'),
    text: '**What a function leaves behind lasts.** Patroni can still fail over, the tags of the members are unchanged, no safeguard is off, and no node keeps WAL for nobody. [The next day](../../docs/students/next-day.md#patroni) has the list.',
  },
  timersChanged: {
    when: CONFIGURE,
    text: '`ttl`, `loop_wait` and `retry_timeout` are unchanged. Longer ones would delay every failover.',
    hint: 'how long would a failover take now, and can any timer outlast every outage?',
  },
  writesStop: {
    when: CONFIGURE,
    text: 'Writes resume by themselves after the loss of any one node, the primary included.',
  },
  oneNodeCommit: {
    when: CONFIGURE,
    text: 'With both replicas away, no commit is acknowledged. A commit waits until a replica has flushed it.',
    hint: 'where would these commits be if this disk failed now?',
  },
  demotedWithoutEtcd: {
    when: CONFIGURE,
    text: 'While etcd is down, a primary that reaches all members goes on taking writes.',
  },
  notDemoted: {
    when: CONFIGURE,
    text: 'A primary that reaches neither etcd nor some member demotes itself.',
  },
  namesTheLeader: {
    when: FIND_PRIMARY,
    text: 'It returns the name of the primary that holds the leader lock, or `undefined` if there is none. After `undefined` it is asked again.',
    rules: {
      wrongPrimary: {
        text: 'Clients are sent only to the holder of the leader lock.',
        hint: 'does whatever you asked know who holds the lock now?',
      },
      primaryNotFound: {
        text: 'findPrimary names the primary that holds the leader lock.',
        hint: 'is every node asked, also after one has not answered?',
      },
    },
  },
  clientChangesCluster: {
    when: FIND_PRIMARY,
    text: 'It is a client: it only reads, by `sql` or by `GET`, and it returns within 20 s.',
    headline: 'findPrimary only reads, by sql or by GET.',
    hint: 'what can a load balancer ask a node?',
  },
  settingNotApplied: {
    when: RAISE_MAX_CONNECTIONS,
    text: 'Afterwards all three servers run with `max_connections` at `limit`.',
  },
  oneSwitchover: {
    when: RAISE_MAX_CONNECTIONS,
    text: 'Writes are interrupted once, by a switchover. No server restarts while it is the primary.',
    hint: 'in which order can each server restart as a replica?',
  },
});
