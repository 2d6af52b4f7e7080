/** Shows the requests of the client whose result fits no linearization. */
import type { Diagnosis, FailedRun } from 'faultlab';
import { between, exchangeEntry, exchangesOf } from '../../kit/exchanges.ts';

export function diagnose({ finding, trace }: FailedRun): Diagnosis | undefined {
  const violatingOperation = finding.core?.find(({ isCulprit }) => isCulprit);
  if (violatingOperation === undefined) return undefined;
  // `c4.2` stands for a second concurrent call of c4.
  const [client] = violatingOperation.client.split('.');
  const requests = exchangesOf(trace)
    .filter(({ from }) => from === client)
    .filter(between(violatingOperation.callAtMs, violatingOperation.returnAtMs));
  return {
    title: `Requests of ${client} during that call`,
    moments: requests.slice(-6).map((request) => exchangeEntry(request)),
  };
}
