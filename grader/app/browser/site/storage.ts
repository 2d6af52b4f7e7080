/**
 * A student's files and progress in the browser's `localStorage`. Each file has a key of its own,
 * and only files that differ from the skeleton are stored.
 */
import { signal } from '@preact/signals';
import { gunzipSync, gzipSync, strFromU8, strToU8 } from 'fflate';
import type { NoteFiles } from '../../../notes/files.ts';
import type { State } from '../../../progress/state.ts';
import type { TextFiles } from '../../site/data.ts';

export interface StoredProgress extends State {
  started: string[];
}

/** The sites of one owner share an origin on GitHub Pages, so keys begin with the site's path. */
const PREFIX = `faultlab ${new URL('.', document.baseURI).pathname} `;
const PROGRESS_KEY = `${PREFIX}progress-1`;
const WORK_PREFIX = `${PREFIX}work/`;
const NOTES_PREFIX = `${PREFIX}files/`;

const REFUSED_MESSAGE =
  'the storage of this browser is full or switched off. Download your work before you leave.';

const folderKeyOf = (lab: string) => `${WORK_PREFIX}${lab}/`;
const labOfKey = (key: string) => key.slice(WORK_PREFIX.length).replace(/\/.*/, '');

export class SiteStorage {
  /** Values that the browser has refused to store. They last until the tab is closed. */
  readonly #unsavedValues = new Map<string, string>();
  readonly #revisions = signal<Readonly<Record<string, number>>>({});

  /** Runs and remembered code are compressed, so that they leave room for the student's files. */
  readonly noteFiles: NoteFiles = {
    list: () =>
      this.#keysWithPrefix(`${NOTES_PREFIX}notes/`).map((key) => key.slice(NOTES_PREFIX.length)),
    read: (path) => {
      const value = this.#get(NOTES_PREFIX + path);
      if (value === undefined || !path.endsWith('.json')) return value;
      return tryRead(() => strFromU8(gunzipSync(strToU8(value, true))));
    },
    write: (path, text) => {
      const value = path.endsWith('.json') ? strFromU8(gzipSync(strToU8(text)), true) : text;
      // A test must not fail because its bug cannot be remembered.
      if (!this.#set(NOTES_PREFIX + path, value) && path.endsWith('.md'))
        throw new Error(REFUSED_MESSAGE);
    },
  };

  constructor() {
    addEventListener('storage', ({ key }) => {
      if (key?.startsWith(WORK_PREFIX)) this.#markChanged(labOfKey(key));
    });
    addEventListener('beforeunload', (event) => {
      if (
        [...this.#unsavedValues.keys()].some(
          (key) => key !== PROGRESS_KEY && !key.includes('.lab/'),
        )
      )
        event.preventDefault();
    });
  }

  /** Counts the changes to the files of a lab that did not come from typing in this tab. */
  revisionOf(lab: string): number {
    return this.#revisions.value[lab] ?? 0;
  }

  #markChanged(lab: string): void {
    this.#revisions.value = { ...this.#revisions.value, [lab]: this.revisionOf(lab) + 1 };
  }

  /** The labs in which the student has changed or added a file. */
  editedLabs(): string[] {
    return [...new Set(this.#keysWithPrefix(WORK_PREFIX).map(labOfKey))];
  }

  edits(lab: string): TextFiles {
    const prefix = folderKeyOf(lab);
    return Object.fromEntries(
      this.#keysWithPrefix(prefix).map((key) => [key.slice(prefix.length), this.#get(key) ?? '']),
    );
  }

  /**
   * An undefined text resets the file to the skeleton.
   * @throws {Error} if the browser refuses. The text is then kept in memory.
   */
  setFile(lab: string, name: string, text: string | undefined): void {
    if (!this.#set(folderKeyOf(lab) + name, text)) throw new Error(REFUSED_MESSAGE);
  }

  /** As {@link setFile}, for changes that the editor has yet to show. */
  setFiles(lab: string, texts: Readonly<Record<string, string | undefined>>): void {
    const areStored = Object.entries(texts).map(([name, text]) =>
      this.#set(folderKeyOf(lab) + name, text),
    );
    this.#markChanged(lab);
    if (areStored.includes(false)) throw new Error(REFUSED_MESSAGE);
  }

  progress(): StoredProgress {
    const empty: StoredProgress = { version: 1, started: [], labs: {} };
    try {
      return { ...empty, ...JSON.parse(this.#get(PROGRESS_KEY) ?? '{}') };
    } catch {
      return empty; // The next test run restores the points.
    }
  }

  updateProgress(update: (progress: StoredProgress) => void): void {
    const progress = this.progress();
    update(progress);
    this.#set(PROGRESS_KEY, JSON.stringify(progress));
  }

  #keysWithPrefix(prefix: string): string[] {
    const storedKeys = tryRead(() => Object.keys(localStorage)) ?? [];
    const keys = new Set([...storedKeys, ...this.#unsavedValues.keys()]);
    return [...keys].filter((key) => key.startsWith(prefix)).sort();
  }

  #get(key: string): string | undefined {
    return this.#unsavedValues.get(key) ?? tryRead(() => localStorage.getItem(key)) ?? undefined;
  }

  /** Returns whether the value was persisted. */
  #set(key: string, value: string | undefined): boolean {
    this.#unsavedValues.delete(key);
    try {
      if (value === undefined) localStorage.removeItem(key);
      else localStorage.setItem(key, value);
    } catch {
      if (value !== undefined) this.#unsavedValues.set(key, value);
    }
    return !this.#unsavedValues.has(key);
  }
}

/** A browser that blocks cookies throws at any use of `localStorage`. */
function tryRead<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
