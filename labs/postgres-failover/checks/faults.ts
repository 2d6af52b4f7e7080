/**
 * Faults that strike at one request of a controller. None demands that the request is ever sent.
 */
import { type NodeId, type ScenarioContext, sleep } from 'faultlab';
import type { FailoverFixture } from './failover.ts';

type Request = Parameters<NonNullable<Parameters<ScenarioContext['intercept']>[0]>>[0];

async function waitAtMost(ms: number, condition: () => boolean): Promise<void> {
  const deadlineMs = performance.now() + ms;
  while (!condition() && performance.now() < deadlineMs) await sleep(10);
}

/** Holds the next matching request, if one comes within a lease period. Returns its release. */
async function holdNext(
  { ctx, members }: FailoverFixture,
  matches: (request: Request) => boolean,
): Promise<(() => void) | undefined> {
  let release: (() => void) | undefined;
  ctx.intercept((request, perform) => {
    if (release || !matches(request)) return perform();
    return new Promise((resolve) => {
      release = () => resolve(perform());
    });
  });
  await waitAtMost(members.leaseMs, () => release !== undefined);
  ctx.intercept(undefined);
  return release;
}

/** Holds a controller's next write to the store, as a pause just before it would. */
export function holdStoreWrite(fixture: FailoverFixture, sender: NodeId) {
  // A request to the store does not name its sender, but its line in the record does.
  const isFromSender = () => fixture.ctx.record.at(-1)?.text.startsWith(`${sender},`) === true;
  return holdNext(fixture, ({ node, op }) => node === 'store' && op !== 'get' && isFromSender());
}

function isDetach({ op, args }: Request): boolean {
  if (op === 'configure') return 'primary_conninfo' in Object(args[0]);
  return op === 'stop' || op === 'restart' || /pg_reload_conf/i.test(String(args[0]));
}

/** Lets a standby that is cut off from n1 confirm more commits, just before it detaches. */
export async function healBeforeDetach(fixture: FailoverFixture, standby: NodeId): Promise<void> {
  const { ctx, members, workload } = fixture;
  const { links } = ctx.cluster;
  const release = await holdNext(fixture, (each) => each.node === standby && isDetach(each));
  links.heal();
  links.reset('n1', standby);
  ctx.note(`${standby} reaches n1 again${release ? ', just before it detaches' : ''}`);
  if (!release) return;
  const acknowledgedBefore = workload.acknowledged;
  await waitAtMost(members.leaseMs, () => workload.acknowledged > acknowledgedBefore + 2);
  release();
}

/** Sends the next `put`, or `cas` that creates a key, to a dead member of the store. */
export function loseNextPut({ ctx, members }: FailoverFixture, dead: NodeId): void {
  ctx.intercept(({ node, op, args }, perform) => {
    const isPut = op === 'put' || (op === 'cas' && args[1] === '');
    if (node !== 'store' || !isPut) return perform();
    ctx.intercept(undefined);
    ctx.note(`the ${op} of ${args[0]} is lost, and fails with StoreError`);
    // A short timeout keeps the fault from using up the time for the takeover.
    const operands = args.filter((arg) => typeof arg === 'string');
    return members.store.member(dead).perform(op, [...operands, { withinMs: 10 }]);
  });
}
