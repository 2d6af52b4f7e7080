/** The settings of a node that an operator may change, checked. They name nodes, so no address leads out of the cluster. */
import { ServerError } from '../../common.ts';
import type { Settings } from './api.ts';

/** `changes` come from a submission. @throws {ServerError} */
export function changed(settings: Settings, changes: object, nodes: readonly string[]): Settings {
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
    const words = name === 'seeds' ? String(value).split(/, */) : [String(value)];
    const wrong = words.find((word) => !choices.includes(word));
    if (wrong !== undefined)
      throw new ServerError(
        `${name} cannot be ${JSON.stringify(wrong)}: there are ${choices.join(', ')}`,
      );
    result[name] = words.join(',');
  }
  return result;
}
