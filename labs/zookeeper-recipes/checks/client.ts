/**
 * A client that runs the submission with a session of its own, and helpers that inject faults into
 * its requests.
 */
import { type ScenarioContext, type ServerOf, sleep, ZooKeeperError } from 'faultlab';
import { LOCK, REGISTER, SCRATCH } from '../contract.ts';

export type ZooKeeperContext = ScenarioContext<'zookeeper'>;
export type Server = ServerOf<'zookeeper'>;
export type Session = Awaited<ReturnType<Server['connect']>>;
/** Wraps each request of a client. What it returns or throws is the reply. */
export type Fault = (op: string, perform: () => Promise<unknown>) => Promise<unknown>;

export const WRITE_OPS = ['create', 'set', 'delete'];
export const LEADER_OPS = ['sync', ...WRITE_OPS];
const REQUEST_OPS = ['get', 'children', ...LEADER_OPS];
const FAULT_POINTS_MAX = 12;

/** Seeds 1, 2 and 3 have different leaders. */
export const leaderBySeed = (seed: number) => ({ leader: `n${((seed + 2) % 3) + 1}` });

/** Creates the znodes of the contract, and confines the submission to the sessions it is given. */
export async function setUp(ctx: ZooKeeperContext) {
  const { nodes } = ctx.cluster;
  const leader = await ctx.cluster.leader();
  const admin = await leader.connect();
  for (const path of [REGISTER, SCRATCH, LOCK]) await admin.create(path, '0');
  ctx.intercept(async ({ node, op }, perform) => {
    if (!nodes.some(({ name }) => name === node)) return perform();
    throw new Error(`${op} is not allowed here: use the session that the function is given`);
  });
  if (nodes.length > 1) ctx.note(`${leader.name} leads`);
  const followers = nodes.filter((node) => node !== leader);
  return { leader, admin, followers, follower: followers[ctx.seed % 2] ?? leader };
}

export class Client {
  readonly name: string;
  readonly session: Session;
  fault: Fault | undefined;
  clockSkewMs = 0;
  readonly #ctx: ZooKeeperContext;

  private constructor(ctx: ZooKeeperContext, name: string, session: Session) {
    this.#ctx = ctx;
    this.name = name;
    this.session = session;
  }

  static async connect(ctx: ZooKeeperContext, name: string, server: Server): Promise<Client> {
    return new Client(ctx, name, await server.connect());
  }

  /**
   * Wraps `target` as an argument for `call`. The client's fault is injected into the listed
   * methods.
   */
  createHandle(target: object, methods: readonly string[]) {
    const wrap =
      (op: string) =>
      (...args: unknown[]) => {
        const perform = async () => Reflect.apply(Reflect.get(target, op), target, args);
        return this.fault && op !== 'id' ? this.fault(op, perform) : perform();
      };
    return this.#ctx.createHandle(
      this.name,
      Object.fromEntries(methods.map((op) => [op, wrap(op)])),
    );
  }

  /** Calls `fn(cluster, session, ...args)`. */
  async call<T>(fn: string, ...args: unknown[]): Promise<T | undefined> {
    const session = this.createHandle(this.session, ['id', ...REQUEST_OPS]);
    const options = { clockSkewMs: this.clockSkewMs };
    return (await this.#ctx.call<T>(fn, [session, ...args], options)) ?? undefined;
  }
}

/** Sleeps before throwing, so that an endless retry loop does not flood the run's record. */
export async function connectionLoss(op: string): Promise<never> {
  await sleep(20);
  throw new ZooKeeperError({ code: 'connection-loss', message: `${op}: connection-loss` });
}

export function isolate(ctx: ZooKeeperContext, { name }: Server): void {
  ctx.cluster.links.isolate(name);
  ctx.note(`${name} is cut off from the other servers`);
}

/** Restarts servers, and returns their new leader. If they elect none, the run is undecided. */
export async function restartAndElect(
  ctx: ZooKeeperContext,
  servers: readonly Server[],
): Promise<Server> {
  // Outside `assume`, a missed deadline of these steps would be blamed on the submission.
  await ctx.assume('an election', async () => {
    await Promise.all(servers.map((server) => server.crash().then(() => server.start())));
    await ctx.cluster.leader(servers);
    return true;
  });
  return ctx.cluster.leader(servers);
}

/** Lets a follower lag until the client sends a request that has to wait for the leader. */
export function injectLag(ctx: ZooKeeperContext, follower: Server, client: Client): void {
  isolate(ctx, follower);
  client.fault = (op, perform) => {
    const reply = perform();
    if (!LEADER_OPS.includes(op)) return reply;
    client.fault = undefined;
    ctx.cluster.links.heal();
    ctx.note(`${follower.name} is connected again`);
    return reply;
  };
}

/** Runs `action`, and injects the fault into one request of the client. */
type WithFault = <T>(client: Client, fault: Fault, action: () => Promise<T>) => Promise<T>;

/**
 * Runs a round with a fault at the first request, then at the second, until the action has no more
 * requests.
 */
export async function sweepFaultPoints(
  round: (withFault: WithFault) => Promise<void>,
): Promise<void> {
  for (let step = 1; step <= FAULT_POINTS_MAX; step++) {
    let count = 0;
    await round(async (client, fault, action) => {
      let faultedRequest: Promise<unknown> | undefined;
      client.fault = async (op, perform) => {
        // Later requests wait for the faulted one, because a session keeps their order.
        if (++count !== step)
          return faultedRequest ? faultedRequest.then(perform, perform) : perform();
        faultedRequest = fault(op, perform);
        return faultedRequest;
      };
      const result = action();
      await result.catch(() => {});
      client.fault = undefined;
      // A check that fails within the fault ends the run, even if the submission catches it.
      await faultedRequest?.catch((error) => {
        if (!(error instanceof ZooKeeperError)) throw error;
      });
      return result;
    });
    if (count < step) return;
  }
}
