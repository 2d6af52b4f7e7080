/**
 * A parser for EDN (extensible data notation), as Jepsen writes it. Keywords and symbols become
 * strings without the colon, nil becomes null, and maps become objects. Vectors, lists and sets
 * become arrays; sets are sorted by canonical JSON. Integers that a double cannot hold become
 * BigInt. Tags are skipped. Characters, regular expressions, vars and `##Inf` become strings.
 */

import { canonicalJson } from '../value.ts';
import {
  CLOSE_LIST,
  CLOSE_MAP,
  CLOSE_VECTOR,
  END_OF_INPUT,
  HASH,
  OPEN_LIST,
  OPEN_MAP,
  OPEN_VECTOR,
  QUOTE,
} from './char-codes.ts';
import { EdnScanner, INCOMPLETE, type Phrase } from './edn-scanner.ts';
import { DEPTH_MAX, type FormCallback, HistoryError, type Parser } from './parser.ts';

/** A key becomes a string, in which the quotes of inner keys are escaped: each level doubles them. */
const KEY_DEPTH_MAX = 4;
/** Each set is sorted by the texts of its elements, so each level writes all inner ones again. */
const SET_DEPTH_MAX = 16;

/** The reader of events remembers this many labels, each of up to this length. */
const LABELS_MAX = 64;
const LABEL_CHARS_MAX = 64;

const CLOSING_BRACKETS = {
  '(': CLOSE_LIST,
  '[': CLOSE_VECTOR,
  '{': CLOSE_MAP,
  '#{': CLOSE_MAP,
} as const;
type OpeningBracket = keyof typeof CLOSING_BRACKETS;

const unclosedMessage = (open: OpeningBracket) =>
  `"${open}" is not closed by "${String.fromCharCode(CLOSING_BRACKETS[open])}"`;

/**
 * Reused, because a log has one form per line and creating a reader costs more than parsing one.
 */
let formReader: EdnReader | undefined;

/** Parses the first form, and returns it with the text after it. @throws {HistoryError} */
export function readEdnForm(text: string, line = 1): { value: unknown; rest: string } {
  formReader ??= new EdnReader();
  formReader.start(text, { line, isLast: true });
  return { value: formReader.readForm(0), rest: text.slice(formReader.offset) };
}

/**
 * Parses a sequence of events and keeps the fields that Jepsen defines. A top-level list or
 * vector is flattened into its elements.
 */
export class EdnParser implements Parser {
  readonly #reader = new EdnReader();
  readonly #onForm: FormCallback;
  /** The top-level list or vector that is being read. */
  #list: { readonly open: OpeningBracket; readonly line: number } | undefined;
  line = 1;

  constructor(onForm: FormCallback) {
    this.#onForm = onForm;
  }

  parse(text: string, { isLast }: { readonly isLast: boolean }): number {
    const reader = this.#reader;
    reader.start(text, { line: this.line, isLast });
    let parsedLength = 0;
    try {
      for (let hasMore = true; hasMore;) {
        hasMore = this.#parseNext();
        parsedLength = reader.offset;
        this.line = reader.line;
      }
    } catch (error) {
      if (error !== INCOMPLETE) throw error;
    }
    if (isLast && this.#list)
      throw new HistoryError(this.#list.line, unclosedMessage(this.#list.open));
    return parsedLength;
  }

  /** Reads one element or bracket. Returns false at the end of the text. */
  #parseNext(): boolean {
    const reader = this.#reader;
    const char = reader.peekForm(0);
    const { line } = reader;
    if (char === END_OF_INPUT) return false;
    if (this.#list === undefined && (char === OPEN_VECTOR || char === OPEN_LIST)) {
      this.#list = { open: char === OPEN_LIST ? '(' : '[', line };
      reader.offset++;
    } else if (this.#list !== undefined && char === CLOSING_BRACKETS[this.#list.open]) {
      this.#list = undefined;
      reader.offset++;
    } else this.#onForm(reader.readEvent(), line);
    return true;
  }
}

/** The fields of an event. V8 fills a fixed-shape object several times as fast as a growing one. */
class EventFields {
  type: unknown;
  process: unknown;
  f: unknown;
  key: unknown;
  value: unknown;
  index: unknown;
  time: unknown;

  set(name: unknown, value: unknown): void {
    if (name === 'type') this.type = value;
    else if (name === 'process') this.process = value;
    else if (name === 'f') this.f = value;
    else if (name === 'value') this.value = value;
    else if (name === 'index') this.index = value;
    else if (name === 'time') this.time = value;
    else if (name === 'key') this.key = value;
  }
}

/**
 * The text between two values of an event, such as `, :time `. The events of a file repeat the same
 * labels in the same order, so each is parsed once and from then on only compared.
 */
interface Label {
  readonly phrase: Phrase;
  readonly name: unknown;
  /** The labels that have followed this one. */
  readonly successors: Label[];
}

class EdnReader extends EdnScanner {
  readonly #firstLabels: Label[] = [];
  #labelCount = 0;
  /**
   * A stack of the elements of all open collections. Slicing it gives arrays with no spare
   * capacity.
   */
  readonly #elements: unknown[] = [];
  #elementCount = 0;
  /** The number of keys that are being read, one inside the other. */
  #keyDepth = 0;
  #setDepth = 0;

  override start(...args: Parameters<EdnScanner['start']>): void {
    super.start(...args);
    this.#elementCount = 0;
    this.#keyDepth = 0;
    this.#setDepth = 0;
  }

  /** Like `peek`, but also skips the forms that `#_` discards. */
  peekForm(depth: number): number {
    let char = this.peek();
    for (; char === HASH && this.text[this.offset + 1] === '_'; char = this.peek()) {
      this.offset += 2;
      this.readForm(depth + 1);
    }
    return char;
  }

  readForm(depth: number): unknown {
    this.#requireDepth(depth);
    return this.#readFormAt(this.peekForm(depth), depth);
  }

  /** Reads a top-level form. For a map, tagged or not, only the event fields are kept. */
  readEvent(): unknown {
    if (this.peek() === HASH && this.#isAtTag()) this.#skipTag();
    const char = this.peekForm(0);
    if (char !== OPEN_MAP) return this.#readFormAt(char, 0);
    const { line } = this;
    const fields = new EventFields();
    this.offset++;
    for (let labels: Label[] | undefined = this.#firstLabels; ;) {
      let label: Label | undefined = labels && this.#skipLabel(labels);
      let name = label?.name;
      if (label === undefined) {
        const { offset: start, line: startLine } = this;
        const char = this.peekForm(0);
        if (char === CLOSE_MAP) break;
        name = this.#readKey(char, 0, line);
        this.peek();
        if (labels && this.line === startLine) label = this.#learnLabel(labels, start, name);
      }
      const value = this.readPlainToken();
      fields.set(name, value === undefined ? this.#readValue(0, line) : value);
      labels = label?.successors;
    }
    this.offset++;
    return fields;
  }

  #skipLabel(labels: readonly Label[]): Label | undefined {
    for (let i = 0; i < labels.length; i++)
      if (this.skipPhrase(labels[i]!.phrase)) return labels[i];
    return undefined;
  }

  #learnLabel(labels: Label[], start: number, name: unknown): Label | undefined {
    if (this.#labelCount === LABELS_MAX || this.offset - start > LABEL_CHARS_MAX) return undefined;
    const phrase = this.phraseSince(start);
    if (phrase === undefined) return undefined;
    this.#labelCount++;
    labels.push({ phrase, name, successors: [] });
    return labels.at(-1);
  }

  /** Whether the `#` at the offset begins a tag. */
  #isAtTag(): boolean {
    const next = this.text[this.offset + 1];
    return next !== '{' && next !== '#' && next !== "'" && next !== '"';
  }

  #skipTag(): void {
    this.offset++;
    this.readAtom();
  }

  #requireDepth(depth: number): void {
    if (depth >= DEPTH_MAX) throw new HistoryError(this.line, `a form is nested ${DEPTH_MAX} deep`);
  }

  #readFormAt(char: number, depth: number): unknown {
    this.#requireDepth(depth);
    switch (char) {
      case QUOTE:
        return this.readString();
      case OPEN_VECTOR:
        return this.#readSequence('[', depth);
      case OPEN_LIST:
        return this.#readSequence('(', depth);
      case OPEN_MAP:
        return this.#readMap(depth);
      case HASH:
        return this.#readDispatch(depth);
      case CLOSE_LIST:
      case CLOSE_VECTOR:
      case CLOSE_MAP:
        throw new HistoryError(this.line, `"${this.text[this.offset]}" closes nothing`);
      case END_OF_INPUT:
        return this.throwUnexpectedEnd(this.line, 'the text ends inside a form');
      default:
        return this.readAtom();
    }
  }

  #readSequence(open: OpeningBracket, depth: number): unknown[] {
    const { line } = this;
    const close = CLOSING_BRACKETS[open];
    const start = this.#elementCount;
    this.offset++;
    for (let char = this.peekForm(depth); char !== close; char = this.peekForm(depth)) {
      if (char === END_OF_INPUT) this.throwUnexpectedEnd(line, unclosedMessage(open));
      const element = this.#readFormAt(char, depth + 1);
      this.#elements[this.#elementCount++] = element;
    }
    this.offset++;
    const elements = this.#elements.slice(start, this.#elementCount);
    this.#elementCount = start;
    return elements;
  }

  #readMap(depth: number): object {
    const { line } = this;
    const entries: [string, unknown][] = [];
    this.offset++;
    for (let char = this.peekForm(depth); char !== CLOSE_MAP; char = this.peekForm(depth)) {
      const key = this.#readKey(char, depth, line);
      const value = this.#readValue(depth, line);
      entries.push([typeof key === 'string' ? key : canonicalJson(key), value]);
    }
    this.offset++;
    return Object.fromEntries(entries);
  }

  /** @param line where the map begins */
  #readKey(char: number, depth: number, line: number): unknown {
    if (char === END_OF_INPUT) this.throwUnexpectedEnd(line, unclosedMessage('{'));
    if (++this.#keyDepth > KEY_DEPTH_MAX)
      throw new HistoryError(
        line,
        `maps are nested more than ${KEY_DEPTH_MAX} deep in keys`,
        'look for a "{" too many',
      );
    const key = this.#readFormAt(char, depth + 1);
    this.#keyDepth--;
    return key;
  }

  /** @param line where the map begins */
  #readValue(depth: number, line: number): unknown {
    const char = this.peekForm(depth);
    if (char === END_OF_INPUT) this.throwUnexpectedEnd(line, unclosedMessage('{'));
    if (char === CLOSE_MAP) throw new HistoryError(line, 'a map has a key without a value');
    return this.#readFormAt(char, depth + 1);
  }

  /** Reads a form that begins with `#`. `#{…}` is a set, and `#tag form` is read as the form. */
  #readDispatch(depth: number): unknown {
    if (this.#isAtTag()) {
      this.#skipTag();
      return this.readForm(depth + 1);
    }
    const next = this.text[this.offset + 1];
    if (next === '#' || next === "'") return this.readAtom();
    this.offset++;
    if (next === '"') return this.readString();
    if (++this.#setDepth > SET_DEPTH_MAX)
      throw new HistoryError(this.line, `sets are nested more than ${SET_DEPTH_MAX} deep`);
    const elements = this.#readSequence('#{', depth);
    this.#setDepth--;
    return elements
      .map((element) => ({ element, text: canonicalJson(element) }))
      .sort((a, b) => (a.text < b.text ? -1 : 1))
      .map(({ element }) => element);
  }
}
