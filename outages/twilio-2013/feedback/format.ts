/** Formats the outputs of nodes for the timeline of a failure report. */
import type { OutputFormattersOf } from 'faultlab';
import type { BillingContract } from '../checks/types.ts';

export const outputFormatters: OutputFormattersOf<BillingContract> = {
  priced: ({ usage, account }) => `knows that ${usage} of ${account} is done`,
  charged: ({ account, by, charge }) => `charges the card of ${account} for ${by}: ${charge}`,
  added: ({ account, amount, balance }) =>
    amount >= 0
      ? `adds ${amount} to ${account}, which has ${balance} then`
      : `deducts ${-amount} from ${account}, which leaves ${balance}`,
  refused: ({ account, amount }) =>
    amount >= 0
      ? `refuses to add ${amount} to ${account}`
      : `refuses to deduct ${-amount} from ${account}`,
};
