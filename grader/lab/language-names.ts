/** The table of the languages in which a lab can be solved. It does no I/O; see `language.ts`. */

export const LANGUAGE_NAMES = ['typescript', 'go', 'python'] as const;
export type Language = (typeof LANGUAGE_NAMES)[number];

interface LanguageFacts {
  readonly title: string;
  readonly extension: string;
  readonly commentMark: string;
  /** The files of a skeleton that are given in every lab that has them. */
  readonly alwaysGiven: readonly string[];
  /** Whether the files of a folder share their names, so that code can move between them unseen. */
  readonly sharesNamespace: boolean;
}

export const LANGUAGES: Readonly<Record<Language, LanguageFacts>> = {
  typescript: {
    title: 'TypeScript',
    extension: '.ts',
    commentMark: '//',
    alwaysGiven: [],
    sharesNamespace: false,
  },
  go: {
    title: 'Go',
    extension: '.go',
    commentMark: '//',
    alwaysGiven: ['go.mod'],
    sharesNamespace: true,
  },
  python: {
    title: 'Python',
    extension: '.py',
    commentMark: '#',
    alwaysGiven: ['main.py'],
    sharesNamespace: false,
  },
};

/** A language that runs behind `languages/protocol.ts`, and is built by `languages/toolchains.ts`. */
export type ForeignLanguage = Exclude<Language, 'typescript'>;

export const isForeign = (language: Language | undefined): language is ForeignLanguage =>
  language !== undefined && language !== 'typescript';
