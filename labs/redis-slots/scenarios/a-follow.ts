/** Part A: the submission is the client, and the scenario moves slots between its requests. */
import type { ServerScenario } from 'faultlab';
import { firstWith, type RequestHooks, withRequestHooks } from '../../kit/redis.ts';
import { expectValues } from '../checks/invariants.ts';
import { type RedisServer, rolesOf, Slot, type SlotsDrill } from '../checks/slot.ts';
import { type Command, REFUSALS_MAX, type Result } from '../contract.ts';

const formatResult = (result: Result | undefined) =>
  result?.outcome === 'ok' ? `ok with ${JSON.stringify(result.reply)}` : String(result?.outcome);

/** Checks the result of a command. Returns the refusals that it met, such as `MOVED by n1`. */
async function expectResult(
  drill: SlotsDrill,
  command: Command,
  wanted: Result,
  hooks: RequestHooks = {},
): Promise<string[]> {
  const refusals: string[] = [];
  const after: RequestHooks['after'] = (request, refusal) => {
    if (refusal) refusals.push(`${refusal.split(' ')[0]} by ${request.node}`);
    drill.expect(refusals.length <= REFUSALS_MAX, {
      ruleId: 'in-circles',
      rule: `One command is refused at most ${REFUSALS_MAX} times (handout, The contract)`,
      evidence: `${command.join(' ')} was answered … ${refusals.slice(-4).join(', ')}`,
      lookAt: 'what would have to be different for the next attempt to succeed?',
    });
    return hooks.after?.(request, refusal);
  };
  const result = await withRequestHooks(drill, { ...hooks, after }, () =>
    drill.call<Result>('execute', [command]),
  );
  const afterRefusals = refusals.length > 0 ? `, after ${refusals.slice(-4).join(', ')}` : '';
  drill.expect(formatResult(result) === formatResult(wanted), {
    ruleId: 'right-result',
    rule: 'execute has a command carried out once, and says what it knows (handout, The contract)',
    evidence: `${command.join(' ')} had to give ${formatResult(wanted)}, and gave ${formatResult(result)}${afterRefusals}`,
    lookAt: 'what does each answer on the way say about the command, and what does it ask of you?',
  });
  return refusals;
}

function expectCount(drill: SlotsDrill, slot: Slot, index: number, hooks?: RequestHooks) {
  const key = slot.key(index);
  return expectResult(drill, ['INCR', key], { outcome: 'ok', reply: slot.increment(key) }, hooks);
}

async function expectDirect(drill: SlotsDrill, slot: Slot, index: number): Promise<void> {
  const refusals = await expectCount(drill, slot, index);
  drill.expect(refusals.length === 0, {
    ruleId: 'owner-first',
    rule: 'A client that has found the owner of a slot asks it first (handout, The contract)',
    evidence: `the owner of slot ${slot.number} was known and had ${slot.key(index)}, and yet INCR was answered ${refusals.join(', ')}`,
    lookAt: 'which redirect is about a whole slot, and which about one command?',
  });
}

const moved: ServerScenario<'redis-cluster'> = {
  id: 'A1',
  title: 'the owner of a slot is found, remembered, and found again after a move',
  points: 10,
  nodes: 3,
  lookAt: 'what does MOVED tell you, and for how long is it true?',
  async run(drill) {
    const [source, target, third] = rolesOf(drill);
    const [moving, staying] = [
      await Slot.create(drill, source, 4),
      await Slot.create(drill, third, 4),
    ];
    for (const slot of [moving, staying]) await expectCount(drill, slot, 0);
    for (const slot of [moving, staying]) await expectDirect(drill, slot, 1);
    await moving.move(target);
    await expectCount(drill, moving, 2);
    await expectDirect(drill, moving, 3);
    await expectValues(drill, [moving, staying]);
  },
};

const halfMoved: ServerScenario<'redis-cluster'> = {
  id: 'A2',
  title: 'keys of a half-moved slot are found, also when it moves on meanwhile',
  points: 15,
  nodes: 3,
  lookAt: 'who owns a slot that is half moved, and for whom does the other node answer?',
  async run(drill) {
    const [source, target, third] = rolesOf(drill);
    const slot = await Slot.create(drill, source, 10);
    await slot.beginMove(target, 5);
    await expectCount(drill, slot, 9);
    await expectCount(drill, slot, 0);
    await expectDirect(drill, slot, 8);
    await expectCount(drill, slot, 10);
    let moving: Promise<void> | undefined;
    const moveOn = () => (moving ??= slot.finishMove(target).then(() => slot.move(third)));
    const redirects = await expectCount(drill, slot, 1, {
      after: (_, refusal) => refusal && moveOn(),
    });
    await moveOn();
    if (redirects.length > 0) await expectDirect(drill, slot, 2);
    await slot.move(target);
    await slot.beginMove(third, 0);
    drill.note(`slot ${slot.number} begins to move back to ${third.name}, its last known owner`);
    await expectCount(drill, slot, 0);
    await expectResult(drill, ['GET', slot.key('missing')], { outcome: 'ok', reply: null });
    await slot.finishMove(third);
    await expectValues(drill, [slot]);
  },
};

/** Checks a command whose keys are not all on one node, until the move ends. */
async function expectSplitCommand(
  drill: SlotsDrill,
  slot: Slot,
  target: RedisServer,
  keys: readonly [string, string],
): Promise<void> {
  let tries = 0;
  const reply = keys.map((key) => slot.values.get(key)?.toString() ?? null);
  const after: RequestHooks['after'] = (_, refusal) =>
    refusal.startsWith('TRYAGAIN') && ++tries === 2 && slot.finishMove(target);
  await expectResult(drill, ['MGET', ...keys], { outcome: 'ok', reply }, { after });
  drill.expect(tries >= 2, {
    ruleId: 'command-whole',
    rule: 'A command is sent as it is (handout, The contract)',
    evidence: `MGET had an answer while ${target.name} had ${keys[0]}, and not ${keys[1]}`,
    lookAt: 'what can another client do between two parts of a command?',
  });
}

/** Checks commands that are wrong, and commands whose answers are lost. */
async function expectNoSecondTry(drill: SlotsDrill, slot: Slot, index: number): Promise<void> {
  const key = slot.key(index);
  await expectResult(drill, ['LPOP', key], { outcome: 'fail' });
  await expectResult(drill, ['INCRBY', key, 'many'], { outcome: 'fail' });
  const commands: Command[] = [
    ['SET', key, slot.increment(key)],
    ['INCR', key],
  ];
  slot.increment(key);
  for (const command of commands)
    await expectResult(
      drill,
      command,
      { outcome: 'unknown' },
      { losesAnswer: firstWith(`${command[0]} ${key}`) },
    );
  await expectCount(drill, slot, index);
}

const retries: ServerScenario<'redis-cluster'> = {
  id: 'A3',
  title: 'a command is sent again only when that is safe, and can help',
  points: 15,
  nodes: 3,
  lookAt: 'after which errors is it certain that nothing has happened, and which of them pass?',
  async run(drill) {
    const [source, target, third] = rolesOf(drill);
    const slot = await Slot.create(drill, source, 10);
    await slot.beginMove(target, 5);
    await expectSplitCommand(drill, slot, target, [slot.key(0), slot.key(9)]);
    await expectNoSecondTry(drill, slot, 9);
    // From here on the answers come from the importing node, after an ASK.
    await slot.beginMove(third, 5);
    await expectNoSecondTry(drill, slot, 0);
    await expectSplitCommand(drill, slot, third, [slot.key(0), slot.key('missing')]);
    await expectValues(drill, [slot]);
  },
};

export default [moved, halfMoved, retries];
