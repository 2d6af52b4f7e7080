/** What the server has told the client whose answer fits into no order. */
import type { Diagnosis, FailedRun } from 'faultlab';
import { between, exchangesOf, toldExchange } from '../kit/exchanges.ts';

export function closeUp({ finding, trace }: FailedRun): Diagnosis | undefined {
  const culprit = finding.core?.find(({ isCulprit }) => isCulprit);
  if (culprit === undefined) return undefined;
  // `c4.2` is a second call of c4.
  const [client] = culprit.client.split('.');
  const requests = exchangesOf(trace, () => true)
    .filter(({ from }) => from === client)
    .filter(between(culprit.callAtMs, culprit.returnAtMs));
  return {
    title: `Requests of ${client} during that call`,
    moments: requests.slice(-6).map((one) => toldExchange(one)),
  };
}
