/**
 * Validates the settings that an operator may change. Values are node names, not addresses, so they
 * cannot point outside the cluster.
 */
import { ServerError } from '../../common.ts';
import type { Settings } from './api.ts';

/** `changes` come from a submission and are untrusted. @throws {ServerError} */
export function applySettings(
  settings: Settings,
  changes: object,
  nodes: readonly string[],
): Settings {
  const allowed: Record<keyof Settings, readonly string[]> = {
    seeds: nodes,
    auto_bootstrap: ['true', 'false'],
    replace_address_first_boot: nodes,
  };
  const result: Record<string, string> = { ...settings };
  for (const [name, value] of Object.entries(changes)) {
    if (!Object.hasOwn(allowed, name))
      throw new ServerError(
        `${JSON.stringify(name)} is not a setting that can be changed here: there are ${Object.keys(allowed).join(', ')}`,
      );
    if (value === null) {
      delete result[name];
      continue;
    }
    const choices = allowed[name as keyof Settings];
    const values = name === 'seeds' ? String(value).split(/, */) : [String(value)];
    const invalid = values.find((item) => !choices.includes(item));
    if (invalid !== undefined)
      throw new ServerError(
        `${name} cannot be ${JSON.stringify(invalid)}: there are ${choices.join(', ')}`,
      );
    result[name] = values.join(',');
  }
  return result;
}
