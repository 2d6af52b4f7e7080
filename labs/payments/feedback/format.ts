/** Formats messages and outputs for traces. */

import type { MessageFormattersOf, OutputFormattersOf } from 'faultlab';
import { formatPayment } from '../checks/format.ts';
import type { PaymentsContract } from '../checks/types.ts';
import type { Payment } from '../contract.ts';

/** Shows the end of a long key, which varies most, even if the key is based on a counter. */
function formatKey({ key }: Payment): string {
  if (key === undefined) return '';
  const text = String(key);
  return `, key ${text.length > 8 ? `…${text.slice(-4)}` : text}`;
}

export const formatRequest = (payment: Payment) => formatPayment(payment) + formatKey(payment);

export const messageFormatters: MessageFormattersOf<PaymentsContract> = {
  charge: ({ kind, args }) => (kind === 'request' ? formatRequest(args) : ''),
};

export const outputFormatters: OutputFormattersOf<PaymentsContract> = {
  charged: (payment) => `charges ${formatPayment(payment)}`,
};
