/**
 * Tells what happened to the payment that the evidence names: its requests, charges and replies.
 */
import type { Diagnosis, FailedRun, TraceRecord } from 'faultlab';
import { formatPayment } from '../checks/format.ts';
import type { PaymentsContract } from '../checks/types.ts';
import type { Payment } from '../contract.ts';
import { formatRequest } from './format.ts';

const EVENTS_MAX = 8;

export function diagnose({ about, trace }: FailedRun<PaymentsContract>): Diagnosis | undefined {
  const [paymentText] = about.keys;
  if (paymentText === undefined) return undefined;
  const timeline = trace
    .filter(({ atMs }) => atMs >= about.sinceMs)
    .flatMap((record) => {
      const { atMs, index, node, kind } = record;
      if (kind === 'crash')
        return { atMs, event: index, text: `${node} crashes, and its memory is gone` };
      const event = describeEvent(record);
      return event && formatPayment(event.payment) === paymentText
        ? { atMs, event: index, text: event.text }
        : [];
    });
  return { title: `What happened to ${paymentText}`, moments: timeline.slice(-EVENTS_MAX) };
}

function describeEvent({
  node,
  details,
}: TraceRecord<PaymentsContract>): { payment: Payment; text: string } | undefined {
  const { kind, wire, called, emitted } = details;
  if (called) return { payment: called.args[0], text: `${node} begins pay` };
  if (emitted) return { payment: emitted.value, text: `${node} takes the money` };
  if (wire === undefined || kind === 'send') return undefined;
  const payment = wire.args;
  const message = wire.kind === 'request' ? `the request (${formatRequest(payment)})` : 'the reply';
  const text = kind === 'drop' ? `${message} to ${wire.to} is lost` : `${wire.to} gets ${message}`;
  return { payment, text };
}
