/** Part A: the submission is the client, and the scenario moves slots between its requests. */
import type { ServerScenario } from 'faultlab';
import { matchFirstContaining, type RequestHooks, withRequestHooks } from '../../kit/redis.ts';
import { clauses } from '../checks/clauses.ts';
import { expectValues } from '../checks/invariants.ts';
import { type RedisClusterContext, type RedisServer, rolesOf, Slot } from '../checks/slot.ts';
import { type Command, REFUSALS_MAX, type Result } from '../contract.ts';

const formatResult = (result: Result | undefined) =>
  result?.outcome === 'ok' ? `ok with ${JSON.stringify(result.reply)}` : String(result?.outcome);

/** Checks the result of a command. Returns the error replies that it got, such as `MOVED by n1`. */
async function expectResult(
  ctx: RedisClusterContext,
  command: Command,
  expected: Result,
  hooks: RequestHooks = {},
): Promise<string[]> {
  const errorReplies: string[] = [];
  const after: RequestHooks['after'] = (request, errorReply) => {
    if (errorReply) errorReplies.push(`${errorReply.split(' ')[0]} by ${request.node}`);
    const evidence = `${command.join(' ')} was answered … ${errorReplies.slice(-4).join(', ')}`;
    ctx.check(errorReplies.length <= REFUSALS_MAX, clauses.inCircles, evidence);
    return hooks.after?.(request, errorReply);
  };
  const result = await withRequestHooks(ctx, { ...hooks, after }, () =>
    ctx.call<Result>('execute', [command]),
  );
  const errorSuffix = errorReplies.length > 0 ? `, after ${errorReplies.slice(-4).join(', ')}` : '';
  ctx.check(
    formatResult(result) === formatResult(expected),
    clauses.rightResult,
    `${command.join(' ')} had to give ${formatResult(expected)}, and gave ${formatResult(result)}${errorSuffix}`,
  );
  return errorReplies;
}

function expectIncrement(
  ctx: RedisClusterContext,
  slot: Slot,
  index: number,
  hooks?: RequestHooks,
) {
  const key = slot.key(index);
  return expectResult(ctx, ['INCR', key], { outcome: 'ok', reply: slot.increment(key) }, hooks);
}

async function expectNoRedirect(
  ctx: RedisClusterContext,
  slot: Slot,
  index: number,
  hint = 'which redirect is about a whole slot, and which about one command?',
): Promise<void> {
  const errorReplies = await expectIncrement(ctx, slot, index);
  const evidence = `the owner of slot ${slot.number} was known and had ${slot.key(index)}, and yet INCR was answered ${errorReplies.join(', ')}`;
  ctx.check(errorReplies.length === 0, clauses.ownerFirst, evidence, { hint });
}

const moved: ServerScenario<'redis-cluster'> = {
  id: 'A1',
  title: 'the owner of a slot is found, remembered, and found again after each move',
  points: 10,
  nodes: 3,
  hint: 'what does MOVED tell you, and for how long is it true?',
  async run(ctx) {
    const [source, target, third] = rolesOf(ctx);
    const [moving, stableSlot] = [
      await Slot.create(ctx, source, 4),
      await Slot.create(ctx, third, 4),
    ];
    for (const slot of [moving, stableSlot]) await expectIncrement(ctx, slot, 0);
    for (const slot of [moving, stableSlot]) await expectNoRedirect(ctx, slot, 1);
    await moving.move(target);
    await expectIncrement(ctx, moving, 2);
    await expectNoRedirect(ctx, moving, 3);
    await moving.move(third);
    const nextOwners = [source, target];
    await expectIncrement(ctx, moving, 0, {
      async after(_, errorReply) {
        const nextOwner = errorReply.startsWith('MOVED') && nextOwners.shift();
        if (nextOwner) await moving.move(nextOwner);
      },
    });
    await expectNoRedirect(ctx, moving, 1);
    await expectValues(ctx, [moving, stableSlot]);
  },
};

/** After an ASK the open move ends and another begins, so the importing node says ASK in turn. */
async function expectSecondAskFollowed(
  ctx: RedisClusterContext,
  slot: Slot,
  { importer, next }: { importer: RedisServer; next: RedisServer },
): Promise<void> {
  let moving: Promise<void> | undefined;
  const beginNextMove = () =>
    (moving ??= slot.finishMove(importer).then(() => slot.beginMove(next, 5)));
  await expectIncrement(ctx, slot, 11, {
    after: (_, errorReply) => errorReply.startsWith('ASK') && beginNextMove(),
  });
  await beginNextMove();
  await slot.finishMove(next);
}

const halfMoved: ServerScenario<'redis-cluster'> = {
  id: 'A2',
  title: 'keys of a half-moved slot are found, also when it moves on meanwhile',
  points: 15,
  nodes: 4,
  hint: 'who owns a slot that is half moved, and for whom does the other node answer?',
  async run(ctx) {
    const [source, second, third] = rolesOf(ctx);
    // n4 owns no slot, so it is in no slot map.
    const target = ctx.seed % 3 === 0 ? ctx.node('n4') : second;
    const slot = await Slot.create(ctx, source, 10);
    await slot.beginMove(target, 5);
    await expectIncrement(ctx, slot, 9);
    await expectIncrement(ctx, slot, 0);
    await expectNoRedirect(ctx, slot, 8);
    await expectIncrement(ctx, slot, 10);
    let moving: Promise<void> | undefined;
    const moveToThird = () => (moving ??= slot.finishMove(target).then(() => slot.move(third)));
    const redirects = await expectIncrement(ctx, slot, 1, {
      after: (_, errorReply) => errorReply && moveToThird(),
    });
    await moveToThird();
    if (redirects.length > 0) await expectNoRedirect(ctx, slot, 2);
    await slot.move(target);
    await slot.beginMove(third, 0);
    ctx.note(`slot ${slot.number} begins to move back to ${third.name}, its last known owner`);
    await expectIncrement(ctx, slot, 0);
    await expectResult(ctx, ['GET', slot.key('missing')], { outcome: 'ok', reply: null });
    await expectSecondAskFollowed(ctx, slot, { importer: third, next: source });
    await expectValues(ctx, [slot]);
  },
};

/** Checks a command whose keys are not all on one node, until the move ends. */
async function expectSplitCommand(
  ctx: RedisClusterContext,
  slot: Slot,
  target: RedisServer,
  keys: readonly [string, string],
): Promise<void> {
  let tries = 0;
  const reply = keys.map((key) => slot.values.get(key)?.toString() ?? null);
  const after: RequestHooks['after'] = (_, errorReply) =>
    errorReply.startsWith('TRYAGAIN') && ++tries === 2 && slot.finishMove(target);
  await expectResult(ctx, ['MGET', ...keys], { outcome: 'ok', reply }, { after });
  const evidence = `MGET had an answer while ${target.name} had ${keys[0]}, and not ${keys[1]}`;
  ctx.check(tries >= 2, clauses.commandWhole, evidence);
}

/** Checks invalid commands, and commands whose replies are lost. Key 8 must be on the owner. */
async function expectNoRetry(ctx: RedisClusterContext, slot: Slot, index: number): Promise<void> {
  const key = slot.key(index);
  await expectResult(ctx, ['LPOP', key], { outcome: 'fail' });
  await expectResult(ctx, ['INCRBY', key, 'many'], { outcome: 'fail' });
  // BUSYKEY is final, though it begins like BUSY, which is transient.
  await expectResult(ctx, ['RESTORE', key, 0, 'payload'], { outcome: 'fail' });
  await expectNoRedirect(ctx, slot, 8, 'what does an invalid command say about the owner?');
  const commands: Command[] = [
    ['SET', key, slot.increment(key)],
    ['INCR', key],
  ];
  slot.increment(key);
  for (const command of commands)
    await expectResult(
      ctx,
      command,
      { outcome: 'unknown' },
      { dropsReply: matchFirstContaining(`${command[0]} ${key}`) },
    );
  await expectNoRedirect(ctx, slot, 8, 'what does a lost answer say about the owner?');
  await expectIncrement(ctx, slot, index);
}

/** Checks that a new owner is remembered even if the command that finds it does not succeed. */
async function expectOwnerRemembered(ctx: RedisClusterContext, slot: Slot): Promise<void> {
  const [first, second] = rolesOf(ctx);
  const key = slot.key(0);
  const hint = 'when do you store what MOVED has told you?';
  await slot.move(first);
  await expectResult(ctx, ['LPOP', key], { outcome: 'fail' });
  await expectNoRedirect(ctx, slot, 1, hint);
  await slot.move(second);
  slot.increment(key);
  const dropsReply = matchFirstContaining(`INCR ${key}`);
  await expectResult(ctx, ['INCR', key], { outcome: 'unknown' }, { dropsReply });
  await expectNoRedirect(ctx, slot, 1, hint);
}

const retries: ServerScenario<'redis-cluster'> = {
  id: 'A3',
  title: 'a command is sent again only when that is safe, and can help',
  points: 15,
  nodes: 3,
  hint: 'after which errors is it certain that nothing has happened, and which of them pass?',
  async run(ctx) {
    const [source, target, third] = rolesOf(ctx);
    const slot = await Slot.create(ctx, source, 10);
    await slot.beginMove(target, 5);
    await expectSplitCommand(ctx, slot, target, [slot.key(0), slot.key(9)]);
    await expectNoRetry(ctx, slot, 9);
    // From here on the answers come from the importing node, after an ASK.
    await slot.beginMove(third, 5);
    await expectNoRetry(ctx, slot, 0);
    await expectSplitCommand(ctx, slot, third, [slot.key(0), slot.key('missing')]);
    await expectOwnerRemembered(ctx, slot);
    await expectValues(ctx, [slot]);
  },
};

export default [moved, halfMoved, retries];
