/** The ids and aliases that match a roster row to a student's upload. */

export type Platform = 'canvas' | 'moodle' | 'gradescope' | 'classroom';

/**
 * An id prefixed with its kind, because 12 is a different person on each platform. `personal` is a
 * login, student number or email address.
 */
export type QualifiedId =
  `${'personal' | 'moodle' | 'canvas' | 'github' | (typeof TEAM_KINDS)[number]}:${string}`;

/** The kinds of ids that all members of a team have in common. */
const TEAM_KINDS = ['submission', 'repository', 'group'] as const;
export const isTeamId = (id: string) => TEAM_KINDS.some((kind) => id.startsWith(`${kind}:`));

export interface StudentKeys {
  readonly name: string;
  readonly ids: readonly QualifiedId[];
  /** Full names and the local parts of email addresses. Two students may share one. */
  readonly aliases: readonly string[];
  /** The platform whose user id for this student is in `ids`. */
  readonly platform?: Platform | undefined;
}

export const foldCase = (text: string) => text.normalize('NFC').toLowerCase();

/** Reduces a name to its letters and digits, so that `Müller, Zweite` matches `müllerzweite`. */
export const normalizeName = (text: string) =>
  text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '');
