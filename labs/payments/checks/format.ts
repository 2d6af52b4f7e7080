/** Formats payments for evidence and traces. */
import type { Payment } from '../contract.ts';

/** A submission may store anything, so this accepts any value. */
export const formatPayment = (payment?: Partial<Payment> | null) =>
  `${payment?.customer ?? '?'}'s $${payment?.dollars ?? '?'}`;

export const formatTimes = (count: number) =>
  ['0 times', 'once', 'twice'][count] ?? `${count} times`;
