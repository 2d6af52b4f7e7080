/** Sends a shadow of the bank a late copy of the last charge that it has confirmed. */
import type { MessageOf, ShadowProbe } from 'faultlab';
import { LEDGER_FILE } from '../skeleton/ledger.ts';
import { clauses } from './clauses.ts';
import type { PaymentsContract } from './types.ts';

export const bankProbe: ShadowProbe<PaymentsContract> = {
  nodeKinds: ['b'],
  since: 'A4',
  watch(cluster) {
    let lastReply: MessageOf<PaymentsContract> | undefined;
    cluster.onSend((message) => {
      if (message.kind === 'reply') lastReply = message;
    });
    return () => {
      if (lastReply === undefined) return undefined;
      const { to: shop, args: payment } = lastReply;
      return (shadow) => {
        const ledgerBefore = shadow.readFile(LEDGER_FILE);
        shadow.call(shop, 'charge', payment);
        if (shadow.readFile(LEDGER_FILE) !== ledgerBefore)
          shadow.violate(
            clauses.atMostOnce,
            `a copy of the charge of ${payment.customer} that it had confirmed would have been charged again`,
            { hint: 'what does the bank know about this payment after a crash?' },
          );
      };
    };
  },
};
