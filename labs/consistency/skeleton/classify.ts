/** Part D: procedures that examine an unknown store, yours to write. */
import { GUARANTEES, type Guarantee, ISOLATIONS, type Isolation, type Run } from './contract.ts';
import { readYourWrites } from './guarantees.ts';

/** All guarantees that the store keeps, in any order. At most 4 experiments. */
export async function classify(run: Run<Guarantee>): Promise<readonly Guarantee[]> {
  // A worked example: one experiment. `lab replay` shows what you log.
  const broken = await run(readYourWrites);
  console.log('broken:', broken);
  // TODO(D): omit each guarantee that the store violates. An experiment must prove the violation.
  return GUARANTEES;
}

/** The same for a store with transactions. At most 3 experiments. */
export async function classifyIsolation(run: Run<Isolation>): Promise<readonly Isolation[]> {
  // TODO(D): omit each isolation guarantee that the store violates. An experiment must prove it.
  void run;
  return ISOLATIONS;
}

/** Whether a store of part B is linearizable, whatever the faults. At most 3 experiments. */
export async function audit(run: Run<Guarantee>): Promise<boolean> {
  // TODO(D): return false for every flawed store. An experiment must prove the violation.
  void run;
  return true;
}
