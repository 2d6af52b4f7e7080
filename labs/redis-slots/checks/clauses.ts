/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { safeguardsClause } from '../../kit/redis-next-day.ts';
import { REFUSALS_MAX } from '../contract.ts';

const EXECUTE = 'For `execute`';
const WHILE_MIGRATING = 'In B1, B2 and B4';
const ON_RETURN = 'When `moveSlot`, `repair` or `retire` returns';

export const clauses = defineClauses({
  finishes: {
    text: 'Each call finishes within a minute, and without an error.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  commandWhole: {
    when: EXECUTE,
    text: 'It sends a command as it is.',
    headline: 'A command is sent as it is.',
    hint: 'what can another client do between two parts of a command?',
  },
  rightResult: {
    when: EXECUTE,
    text: 'It has the command carried out at most once, and resolves to a result of [contract.ts](contract.ts): `ok` with the reply, wherever the keys are; `fail` if the command itself is wrong; `unknown` if its answer is lost.',
    headline: 'execute has a command carried out once, and says what it knows.',
    hint: 'what does each answer on the way say about the command, and what does it ask of you?',
  },
  inCircles: {
    when: EXECUTE,
    text: `One command is refused at most ${REFUSALS_MAX} times, redirects included. \`TRYAGAIN\` is temporary: the grader completes the migration of the slot after the second such reply.`,
    headline: 'One command is refused at most 20 times.',
    hint: 'what would have to be different for the next attempt to succeed?',
  },
  ownerFirst: {
    when: EXECUTE,
    text: 'Once it has found the owner of a slot, it asks that node first, also after an error or a lost answer.',
    headline: 'A client that has found the owner of a slot asks it first.',
  },
  servedThroughout: {
    when: WHILE_MIGRATING,
    text: 'A client that writes after any of your requests reaches every key, with its value.',
  },
  slotsClosed: {
    when: ON_RETURN,
    text: 'Every slot has an owner, and none is importing or migrating.',
    rules: {
      slotsCovered: {
        text: 'Every slot has an owner.',
        hint: 'who owned the rest, and does a slot without keys need an owner?',
      },
      slotOpen: {
        text: 'No slot stays open.',
        hint: 'which nodes show an open slot, and which command closes it there?',
      },
    },
  },
  keysKept: {
    when: ON_RETURN,
    text: 'Every key has the value that clients gave it last, whichever node they ask first.',
  },
  oneCopy: { when: ON_RETURN, text: 'Only the owner of a slot has keys in it.' },
  slotMoved: {
    when: ON_RETURN,
    text: 'After `moveSlot`, the named node owns the slot. After `repair`, any node may.',
    headline: 'After moveSlot the slot belongs to the node that was named.',
    hint: 'which command gives a slot to a node, and who owned it when the call began?',
  },
  nodeGone: {
    when: ON_RETURN,
    text: 'After `retire`, the named node is stopped, and no other node lists it.',
    hint: 'was it stopped, and has each of the others been told to forget it?',
  },
  safeguardOff: safeguardsClause,
});
