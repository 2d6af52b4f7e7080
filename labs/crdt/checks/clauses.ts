/** What a submission must keep: the text of CONTRACT.md, and the wording of each failure. */
import { defineClauses } from 'faultlab';
import {
  CHANGE_BYTES_MAX,
  DEGRADED_MS,
  MESSAGES_MAX,
  NEWCOMER_BYTES_MAX,
  PROPAGATION_MS,
  QUIET_BYTES_MAX,
  SYNC_MS,
} from '../contract.ts';

const VALUES = 'Values (part A)';
const GOSSIP = 'Gossip (part B)';
const TEXT = 'A text (part C)';
const SHARED_SET = 'A shared set (part D)';
const NAMES = 'Names (part E)';

const formatBytes = (count: number) => `${count.toLocaleString('en')} bytes`;

export const clauses = defineClauses({
  sum: {
    when: VALUES,
    text: 'A counter shows the sum of the additions that its replica knows.',
    source: 'contract, CounterLike',
    hint: 'which additions does this replica know, and how does value count each of them?',
  },
  lost: {
    when: VALUES,
    text: 'An element or a value stays until a replica that knows of it removes or replaces it. A map shows one such value for each key.',
    headline: 'What was written stays until a replica that knows of it removes or replaces it',
    source: 'contract, Part A',
    hint: 'in which step did this go missing, and what had that replica seen by then?',
  },
  back: {
    when: VALUES,
    text: 'Then it is gone from every replica that knows of that.',
    headline: 'What was removed or replaced is gone from every replica that knows of that',
    source: 'contract, Part A',
    hint: 'how does a replica learn that something is gone, and how does it not forget that again?',
  },
  choice: {
    when: VALUES,
    text: 'Replicas that know the same operations choose the same value. Their clocks can be equal, or a minute apart.',
    source: 'contract, Parts A and E',
    hint: 'on what does the choice depend: on the values, or on how they came here?',
  },
  noValue: {
    kind: 'contract',
    when: VALUES,
    text: 'What a replica shows has the type that contract.ts declares, and no element twice.',
    headline: 'What a replica shows is what the contract says of its type',
    hint: 'what does value return here?',
  },
  notHere: {
    kind: 'contract',
    when: GOSSIP,
    text: 'A node delivers its own operation before `publish` returns.',
    source: 'contract, GossipLike.publish',
    hint: 'does your own node get what it publishes, and when?',
  },
  atMostOnce: {
    when: GOSSIP,
    text: 'It delivers only what was published, and each operation once in a life.',
    source: 'contract, GossipLike',
    rules: {
      twice: {
        text: 'A node delivers each operation once in its life.',
        hint: 'how does a node tell an old operation from a new one, however late a copy comes?',
      },
      invented: {
        text: 'Only what was published is delivered.',
        hint: 'which text does this node pass to deliver?',
      },
    },
  },
  tooEarly: {
    when: GOSSIP,
    text: 'It delivers an operation after all that its publisher had delivered.',
    headline: 'A node delivers an operation after all that its publisher had delivered',
    source: 'contract, GossipLike',
    hint: 'what does a node know of the operations that a new one depends on?',
  },
  notSpread: {
    kind: 'liveness',
    when: GOSSIP,
    text: `While nothing is lost and at most one node is down, all have delivered what any of them has within ${PROPAGATION_MS / 1000} s.`,
    headline: `Within ${PROPAGATION_MS / 1000} s all nodes have what any of them has`,
    source: `contract, PROPAGATION_MS`,
    hint: 'which node was to pass it on, when, and to whom?',
  },
  gossipStalled: {
    kind: 'liveness',
    when: GOSSIP,
    text: `If more are down or cut off, any nodes that reach each other take at most ${DEGRADED_MS / 1000} s for that.`,
    headline: `Nodes that reach each other have the same operations within ${DEGRADED_MS / 1000} s`,
    source: `contract, DEGRADED_MS`,
    hint: 'on which other node do these depend?',
  },
  chatty: {
    kind: 'contract',
    when: GOSSIP,
    text: `If one of 32 nodes publishes ten operations a second, each sends at most ${MESSAGES_MAX} messages a second, requests and replies.`,
    headline: `A node sends at most ${MESSAGES_MAX} messages a second`,
    source: `contract, MESSAGES_MAX`,
    hint: 'what makes a node send, and how often does that happen?',
  },
  heavy: {
    kind: 'contract',
    when: GOSSIP,
    text: `If 8 nodes have 400 operations and nobody publishes, they send on average at most ${formatBytes(QUIET_BYTES_MAX)} a second each.`,
    headline: `While nobody publishes, a node sends at most ${QUIET_BYTES_MAX} bytes a second`,
    source: `contract, QUIET_BYTES_MAX`,
    hint: 'what is in these messages that the receiver already has?',
  },
  elsewhere: {
    when: TEXT,
    text: 'What somebody types or deletes changes the text in just that place, at once.',
    source: 'contract, TextLike.insert and delete',
    hint: 'how does an edit get from its position to the characters that it means?',
  },
  characters: {
    when: TEXT,
    text: 'Each character that was typed and not deleted is there once.',
    source: 'contract, TextLike',
    hint: 'how does an edit name its characters, and does every replica find the same ones?',
  },
  sides: {
    when: TEXT,
    text: 'Two characters never change sides.',
    source: 'Attiya et al. 2016; CONTRACT.md',
    hint: 'on what does each replica base the order of these two characters?',
  },
  textsDiffer: {
    when: TEXT,
    text: 'Replicas that know the same edits show the same text.',
    source: 'contract, TextLike',
    hint: 'at which edit do the two texts first differ, and what did each replica know by then?',
  },
  torn: {
    when: TEXT,
    text: 'Words that were pasted, or typed from left to right, in the same place at the same time stay whole.',
    hint: 'which character does the second one of a word follow?',
  },
  elementLost: {
    when: SHARED_SET,
    text: 'An element stays until a replica that knows of it removes it.',
    source: 'contract, SetLike',
    hint: 'a replica lacks an element: has it removed it, or never heard of it?',
  },
  elementBack: {
    when: SHARED_SET,
    text: 'Then it is gone there at once, and does not come back by itself.',
    headline: 'What a replica knows to be removed is gone there, and does not come back',
    source: 'contract, SetLike',
    hint: 'which additions did the removal undo, and who still had one of them?',
  },
  setsDiffer: {
    kind: 'liveness',
    when: SHARED_SET,
    text: `While nothing is lost and at most one replica is down, the others know the same changes within ${SYNC_MS / 1000} s. Newcomers need to be that quick only while all are up.`,
    headline: `Replicas show the same elements within ${SYNC_MS / 1000} s`,
    source: `contract, SYNC_MS`,
    hint: 'what did the message look like that should have told one of them?',
  },
  setsStalled: {
    kind: 'liveness',
    when: SHARED_SET,
    text: `Otherwise, an original replica and those that it reaches show the same elements within ${DEGRADED_MS / 1000} s.`,
    headline: `Replicas that reach each other agree within ${DEGRADED_MS / 1000} s, even without the others`,
    source: `contract, DEGRADED_MS`,
    hint: 'on which other replica do these two depend?',
  },
  heavyChange: {
    kind: 'contract',
    when: SHARED_SET,
    text: `If one of 300 elements changes every 100 ms, four replicas together send at most ${formatBytes(CHANGE_BYTES_MAX)} for each change.`,
    headline: `A change costs at most ${CHANGE_BYTES_MAX} bytes in all`,
    source: `contract, CHANGE_BYTES_MAX`,
    hint: 'what is in these messages besides the change?',
  },
  remembersAll: {
    kind: 'contract',
    when: SHARED_SET,
    text: `If 800 elements were removed everywhere and 10 are there, a newcomer has them after at most ${formatBytes(NEWCOMER_BYTES_MAX)} of all replicas.`,
    headline: `Until a newcomer has a small set, all send at most ${NEWCOMER_BYTES_MAX} bytes`,
    source: `contract, NEWCOMER_BYTES_MAX`,
    hint: 'what is in these messages besides the elements of the set?',
  },
  answer: {
    when: NAMES,
    text: 'A leader gives a name if it knows of no owner, and only then.',
    source: 'contract, NamesLike.claim',
    hint: 'does a leader look at its own names before it answers?',
  },
  owner: {
    when: NAMES,
    text: 'A name belongs to one of the accounts that it was given to: the same one on leaders that know the same claims.',
    source: 'contract, NamesLike.value',
    hint: 'what does a merge do with a name that only one side has, and with one that both have?',
  },
  notTold: {
    when: NAMES,
    text: 'An account that loses a name is told during the merge from which its leader learns that.',
    source: 'contract, OnNameLost',
    hint: 'which leader knows the account that has lost, and at which moment?',
  },
  toldWrongly: {
    when: NAMES,
    text: 'It is told once, by that leader, and never gets the name back.',
    headline: 'Only an account that has lost its name for good is told so: once, by its leader',
    source: 'contract, OnNameLost',
  },
});
