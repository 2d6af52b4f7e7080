/**
 * Detects misspelt field names in a history. An operation may have fields that no model reads, such
 * as `error`. But a misspelt optional field would be ignored too: without its `key`, an operation
 * is checked against the wrong object.
 */
import { editDistance } from '../../text/edit-distance.ts';
import { formatTruncated } from '../value.ts';
import { HistoryError } from './parser.ts';

export class FieldTypoChecker {
  readonly #optionalFields: readonly string[];
  /** name → the optional field that it resembles, or null */
  readonly #intendedFields = new Map<string, string | null>();

  constructor(optionalFields: readonly string[]) {
    this.#optionalFields = optionalFields;
  }

  /** @throws {HistoryError} if a field looks like a misspelling of a missing optional field */
  check(fields: Readonly<Record<string, unknown>>, line: number): void {
    for (const name in fields) {
      const intendedField = this.#intendedFieldOf(name);
      if (intendedField === null || intendedField in fields) continue;
      const problem = `the field ${formatTruncated(name)} would be ignored, and "${intendedField}" is missing`;
      throw new HistoryError(line, problem, `rename it to "${intendedField}", or remove it`);
    }
  }

  #intendedFieldOf(name: string): string | null {
    let intendedField = this.#intendedFields.get(name);
    if (intendedField === undefined) {
      intendedField =
        this.#optionalFields.find((field) => resembles(name.toLowerCase(), field)) ?? null;
      this.#intendedFields.set(name, intendedField);
    }
    return intendedField;
  }
}

/** Whether the name is an abbreviation of the field, or one edit away from it. */
function resembles(name: string, field: string): boolean {
  if (name !== '' && field.startsWith(name)) return true;
  return name.length <= field.length + 1 && editDistance(name, field) <= 1;
}
