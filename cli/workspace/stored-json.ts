/**
 * A lenient parser for the JSON files that users store, copy and edit. It keeps the valid parts,
 * drops the damaged ones, and reports each by its path and value.
 */
import { getLocation, type ParseError, parse, printParseErrorCode } from 'jsonc-parser';
import type { z } from 'zod';
import { sanitizeLine } from '../../grader/results/sanitize.ts';

type JsonObject = Record<PropertyKey, unknown>;
type JsonPath = readonly PropertyKey[];

export interface StoredFormat<T> {
  /** The schema of the current version. Each of its error messages says what is allowed. */
  readonly schema: z.ZodType<T>;
  /**
   * Entry i migrates version i + 1 to version i + 2, so the current version is `length + 1`. A
   * migration must tolerate damaged input.
   */
  readonly migrations: readonly ((stored: JsonObject) => JsonObject)[];
}

export type ParseResult<T> =
  /** `value` is missing if nothing could be salvaged. */
  | { readonly value?: T; readonly parseErrors: readonly string[] }
  /** A later version wrote the file, so this one must not touch it. */
  | { readonly versionError: string };

export function parseStoredJson<T>(
  text: string,
  { schema, migrations }: StoredFormat<T>,
): ParseResult<T> {
  const { value, parseErrors } = parseLenient(text);
  if (!isJsonObject(value))
    return { parseErrors: parseErrors.length > 0 ? parseErrors : [`it is ${formatValue(value)}`] };
  const currentVersion = migrations.length + 1;
  const { version } = value;
  const isValidVersion = Number.isSafeInteger(version) && (version as number) >= 1;
  if (!isValidVersion)
    parseErrors.push(describeInvalidValue(['version'], version, String(currentVersion)));
  const storedVersion = isValidVersion ? (version as number) : currentVersion;
  if (storedVersion > currentVersion)
    return {
      versionError: `has version ${storedVersion}; this lab reads version ${currentVersion}`,
    };
  const migrated = migrations
    .slice(storedVersion - 1)
    .reduce((document, migrate) => migrate(document), value);
  const salvaged = salvage(schema, { ...migrated, version: currentVersion }, parseErrors);
  return { ...(salvaged === undefined ? {} : { value: salvaged }), parseErrors };
}

/** Parses as much of the text as possible, and describes each syntax error. */
export function parseLenient(text: string): { value: unknown; parseErrors: string[] } {
  try {
    return { value: JSON.parse(text), parseErrors: [] };
  } catch {
    return text.trim() === ''
      ? { value: undefined, parseErrors: ['it is empty'] }
      : parseWithRecovery(text);
  }
}

function parseWithRecovery(text: string): { value: unknown; parseErrors: string[] } {
  const syntaxErrors: ParseError[] = [];
  // A number at the very end of a truncated file may have lost digits, so it is dropped.
  const value: unknown = parse(text.replace(/[\w.+-]+\s*$/, ''), syntaxErrors, {
    allowTrailingComma: true,
    disallowComments: true,
  });
  for (const { error, offset } of syntaxErrors) {
    const isTruncated = printParseErrorCode(error) === 'UnexpectedEndOfString';
    if (isTruncated && isJsonObject(value)) removeAtPath(value, getLocation(text, offset).path);
  }
  // The parser can report one mistake twice, so only the first error at each offset is kept.
  const distinctErrors = syntaxErrors.filter(
    ({ offset }, i) => syntaxErrors.findIndex((e) => e.offset === offset) === i,
  );
  const parseErrors = distinctErrors.map(({ error, offset }) => {
    const precedingLines = text.slice(0, offset).split('\n');
    const message = printParseErrorCode(error)
      .replaceAll(/\B[A-Z]/g, ' $&')
      .toLowerCase();
    return `line ${precedingLines.length}, column ${(precedingLines.at(-1) ?? '').length + 1}: ${message}`;
  });
  return { value, parseErrors };
}

/** Removes the values that the schema rejects, until it accepts the rest. */
function salvage<T>(schema: z.ZodType<T>, value: JsonObject, parseErrors: string[]): T | undefined {
  const removedPaths = new Set<string>();
  for (;;) {
    const parsed = schema.safeParse(value);
    if (parsed.success) return parsed.data;
    for (const { path, message } of parsed.error.issues) {
      const invalidValue = valueAt(value, path);
      if (!removedPaths.has(formatPath(path)))
        parseErrors.push(describeInvalidValue(path, invalidValue, message));
      // An object that lacks a required field is removed entirely.
      const jsonPath = invalidValue === undefined ? path.slice(0, -1) : path;
      if (jsonPath.length === 0) return undefined;
      removeAtPath(value, jsonPath);
      removedPaths.add(formatPath(jsonPath));
    }
  }
}

export const isJsonObject = (value: unknown): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns undefined if the path does not exist. */
function valueAt(value: unknown, jsonPath: JsonPath): unknown {
  return jsonPath.reduce<unknown>(
    (parent, name) => (parent as JsonObject | undefined)?.[name],
    value,
  );
}

function removeAtPath(value: JsonObject, jsonPath: JsonPath): void {
  const parent = valueAt(value, jsonPath.slice(0, -1)) as JsonObject | undefined;
  if (parent !== undefined) delete parent[jsonPath.at(-1) as PropertyKey];
}

const formatPath = (jsonPath: JsonPath) => jsonPath.map(String).join('.');

function describeInvalidValue(jsonPath: JsonPath, value: unknown, allowed: string): string {
  const problem = value === undefined ? 'is missing' : `is ${formatValue(value)}`;
  return `${sanitizeLine(formatPath(jsonPath))} ${problem}; allowed: ${allowed}`;
}

const formatValue = (value: unknown) => sanitizeLine(JSON.stringify(value) ?? 'nothing', 60);
