/** The rules that the grader checks in every lab on servers. A lab's clause `covers` their ids. */

import type { Rule } from '../../../results/failure.ts';

export const RUNBOOK_THROWS: Rule = {
  id: 'runbook-throws',
  kind: 'crash',
  text: 'No error escapes from your code.',
  hint: 'what did the server answer, and was the step before it really done?',
};

export const RUNBOOK_HANGS: Rule = {
  id: 'runbook-hangs',
  kind: 'liveness',
  text: 'Your code finishes in time.',
  hint: 'what is it waiting for, and who could end that wait?',
};

export const SERVERS_ANSWER: Rule = {
  id: 'servers-answer',
  kind: 'contract',
  text: 'After a repair the servers run and answer.',
  hint: 'which of the servers does not answer any more, and what does its log say?',
};

export const CAUSE_LEFT: Rule = {
  id: 'cause-left',
  text: 'No cause of the trouble is left to strike again.',
  hint: 'what had to come together for this, and which of that is as it was before?',
};

export const ACKNOWLEDGED_LOST: Rule = {
  id: 'acknowledged-lost',
  text: 'What a client was told is committed stays.',
};

export const REFUSED_THERE: Rule = {
  id: 'refused-there',
  text: 'What a client was told has failed does not appear.',
  hint: 'from which node could this row have come?',
};

export const STRANGE_ROWS: Rule = {
  id: 'strange-rows',
  text: 'The table has what the clients have written, once.',
  hint: 'what else has written to this table, or was it put together from two copies?',
};

export const STORE_CRASHES: Rule = {
  id: 'store-crashes',
  kind: 'crash',
  text: 'The store that the lease lives in does not crash.',
  source: 'handout, The store',
  hint: 'does your store pass its own lab, with many seeds?',
};

export const CONTROLLER_ENDS: Rule = {
  id: 'controller-ends',
  kind: 'crash',
  text: 'A controller runs until its machine is switched off.',
  hint: 'which of its calls can fail, and what should it do a moment later?',
};
