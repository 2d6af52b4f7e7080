/** The earlier path and names of `store-diagnosis.ts`. Labs that import them keep working. */
import type { Diagnosis } from 'faultlab';
import { diagnoseAnomaly, diagnoseStore } from './store-diagnosis.ts';

export {
  /** @deprecated Use `lastRequests` of `store-diagnosis.ts`. */
  lastRequests,
  /** @deprecated Use `suspectCallsOf` of `store-diagnosis.ts`. */
  suspectCallsOf as suspectsOf,
  /** @deprecated Use `timelineOf` of `store-diagnosis.ts`. */
  timelineOf as wayOf,
} from './store-diagnosis.ts';

/** Callers read and override `lookAt`, so no `hint` may remain beside it. */
const withLookAt = ({ hint, ...rest }: Diagnosis): Diagnosis => ({ ...rest, lookAt: hint });

/** @deprecated Use `diagnoseAnomaly` of `store-diagnosis.ts`, which returns `lookAt` as `hint`. */
export const contradiction: typeof diagnoseAnomaly = (...args) =>
  withLookAt(diagnoseAnomaly(...args));

/** @deprecated Use `diagnoseStore` of `store-diagnosis.ts`, which returns `lookAt` as `hint`. */
export const storeCloseUp: typeof diagnoseStore = (run, store) => {
  const diagnosis = diagnoseStore(run, store);
  return diagnosis && withLookAt(diagnosis);
};
