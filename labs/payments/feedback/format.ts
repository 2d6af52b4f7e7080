/** Formats payments and their messages for traces and evidence. */
import type { MessageFormattersOf, OutputFormattersOf } from 'faultlab';
import type { PaymentsContract } from '../checks/types.ts';
import type { Payment } from '../contract.ts';

/** A submission may store anything, so this accepts any value. */
export const formatPayment = (payment?: Partial<Payment> | null) =>
  `${payment?.customer ?? '?'}'s $${payment?.dollars ?? '?'}`;

export const formatTimes = (count: number) =>
  ['0 times', 'once', 'twice'][count] ?? `${count} times`;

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
