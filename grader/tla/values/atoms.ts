/** Strings and model values. Both are interned, so equal ones are the same object. */
import { hashString } from './hash.ts';

/**
 * Packs the first four characters into a number, which decides most comparisons of names. Non-ASCII
 * characters all pack as 127, so the order is total but not that of `<`. Checkpoints store sets in
 * this order: changing it needs a new checkpoint format.
 */
function prefixOf(text: string): number {
  let prefix = 0;
  for (let i = 0; i < 4; i++) {
    const code = i < text.length ? text.charCodeAt(i) : 0;
    prefix = (prefix << 7) | Math.min(code, 127);
  }
  return prefix;
}

export class StringValue {
  readonly text: string;
  readonly prefix: number;
  readonly #hash: number;
  id = -1;
  internerId = 0;

  /** Use `string`, which interns the value. */
  constructor(text: string) {
    this.text = text;
    this.prefix = prefixOf(text);
    this.#hash = hashString(text, 0x811c9dc5);
  }

  hash(): number {
    return this.#hash;
  }

  format(): string {
    const escaped = this.text.replace(/["\\]/g, '\\$&').replace(/\n/g, '\\n').replace(/\t/g, '\\t');
    return `"${escaped}"`;
  }
}

const strings = new Map<string, StringValue>();

export function string(text: string): StringValue {
  let value = strings.get(text);
  if (value === undefined) {
    value = new StringValue(text);
    strings.set(text, value);
  }
  return value;
}

/** A value that equals only itself: `r1` in `RM = {r1, r2}`. */
export class ModelValue {
  readonly name: string;
  readonly prefix: number;
  /**
   * The `A` of a typed model value `A_1`, which may only be compared with another `A_…`. Empty for
   * an untyped model value, which may be compared with anything.
   */
  readonly type: string;
  readonly #hash: number;
  id = -1;
  internerId = 0;

  constructor(name: string) {
    this.name = name;
    this.prefix = prefixOf(name);
    this.type = name.length > 2 && name[1] === '_' ? name.slice(0, 1) : '';
    this.#hash = hashString(name, 0x7f4a7c15);
  }

  hash(): number {
    return this.#hash;
  }

  format(): string {
    return this.name;
  }
}

const modelValues = new Map<string, ModelValue>();

export function modelValue(name: string): ModelValue {
  let value = modelValues.get(name);
  if (value === undefined) {
    value = new ModelValue(name);
    modelValues.set(name, value);
  }
  return value;
}
