/** Loads the model that `--model ./account.ts` names: the default export of that module. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { CustomModelSpec } from '../../grader/checkers/index.ts';
import { compileModule, importCompiled } from '../../grader/lab/compile-module.ts';
import { LabLoadError } from '../../grader/lab/load-error.ts';
import { UsageError } from '../terminal/errors.ts';

type CustomModel = CustomModelSpec<unknown, unknown, unknown>['model'];

/** The model's members are validated later, by the checkers. @throws {UsageError} */
export async function loadCustomModel(file: string): Promise<CustomModel> {
  if (!existsSync(file)) {
    const problem = `the model ${JSON.stringify(file)} does not exist`;
    throw new UsageError({
      problem,
      advice: 'give the path of a module, or the name of a built-in model',
    });
  }
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-model-'));
  try {
    const compiled = await compileModule(process.cwd(), resolve(file));
    const model = await importCompiled(compiled, join(folder, 'model.mjs'));
    if (typeof model === 'object' && model !== null) return model as CustomModel;
    const problem = `${file} has no model as its default export`;
    throw new UsageError({
      problem,
      advice: 'write: export default defineModel({ initial, step })',
    });
  } catch (error) {
    if (!(error instanceof LabLoadError)) throw error;
    throw new UsageError({ problem: error.message, advice: 'fix the model' });
  } finally {
    rmSync(folder, { recursive: true });
  }
}
