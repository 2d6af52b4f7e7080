/**
 * Tells what happened to the payment that the evidence names: its requests, charges and replies.
 */
import type { Diagnosis, FailedRun, TraceRecord } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { formatPayment } from '../checks/format.ts';
import type { PaymentsContract } from '../checks/types.ts';
import { BANK, type Payment } from '../contract.ts';
import { formatRequest } from './format.ts';

const EVENTS_MAX = 8;

export function diagnose(run: FailedRun<PaymentsContract>): Diagnosis | undefined {
  const { about, trace } = run;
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
  return {
    title: `What happened to ${paymentText}`,
    moments: timeline.slice(-EVENTS_MAX),
    hint: questionFor(run, paymentText),
  };
}

/** Asks about the step of the handout that the events of this payment show to be missing. */
function questionFor(
  { finding: { ruleId }, about, trace }: FailedRun<PaymentsContract>,
  paymentText: string,
): string | undefined {
  const isOfPayment = (payment: Payment | undefined) =>
    payment !== undefined && formatPayment(payment) === paymentText;
  const records = trace.filter(({ atMs }) => atMs >= about.sinceMs);
  const messages = (kind: 'send' | 'deliver', direction: 'request' | 'reply') =>
    records.filter(
      ({ details }) =>
        details.kind === kind && details.wire.kind === direction && isOfPayment(details.wire.args),
    );
  const calls = records.filter(({ details }) => isOfPayment(details.called?.args[0]));
  if (messages('send', 'request').length === 0)
    return 'no request with this payment was sent: does pay call the bank, and await its reply? (step 1)';
  if (ruleId !== clauses.atMostOnce.id) {
    if (messages('deliver', 'reply').length > 0) return undefined;
    return records.some(({ kind }) => kind === 'timeout')
      ? 'no reply has arrived: what does pay do when call rejects? (step 2)'
      : 'no reply has arrived: what does pay wait for?';
  }
  const charges = records.filter(({ details }) => isOfPayment(details.emitted?.value));
  const [earlier, last] = charges.slice(-2).map((charge) => records.indexOf(charge));
  if (last === undefined || messages('deliver', 'request').length <= calls.length) return undefined;
  return records.slice(earlier, last).some(({ kind, node }) => kind === 'crash' && node === BANK)
    ? 'the bank crashed between two charges: what does it still know after a crash? (step 4)'
    : 'how can the bank tell a retry from a new payment? (step 3)';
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
