/** The ids and aliases that match a roster row to a student's upload. */

export type Platform = 'canvas' | 'moodle' | 'gradescope' | 'classroom';

/**
 * An id prefixed with its kind, because 12 is a different person on each platform. `personal` is a
 * login, student number or email address.
 */
export type QualifiedId =
  `${'personal' | 'moodle' | 'canvas' | 'github' | 'group' | (typeof TEAM_KINDS)[number]}:${string}`;

/** The kinds of ids that all members of a team have in their own rows. */
const TEAM_KINDS = ['submission', 'repository'] as const;
export const isTeamId = (id: string) => TEAM_KINDS.some((kind) => id.startsWith(`${kind}:`));

export interface StudentKeys {
  readonly name: string;
  readonly ids: readonly QualifiedId[];
  /** Full names and the local parts of email addresses. Two students may share one. */
  readonly aliases: readonly string[];
  /** The platform whose user id for this student is in `ids`. */
  readonly platform?: Platform | undefined;
  /** The name of the team, as it is written. */
  readonly team?: string | undefined;
}

export const foldCase = (text: string) => text.normalize('NFC').toLowerCase();

/** Reduces a name to its letters and digits, so that `Müller, Zweite` matches `müllerzweite`. */
export const normalizeName = (text: string) =>
  text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '');

/** What people and platforms write for a student who has no team. */
const NO_TEAM =
  /^(|0|na|no|none|nein|keine?|solo|alone|individual|tbd|unassigned|ungrouped|(no|notina|keine?)(group|team|gruppe)s?)$/;

/** Equal for all ways to write the name of a team; undefined if the text names none. */
export function teamIdOf(team = ''): QualifiedId | undefined {
  const name = normalizeName(team);
  return NO_TEAM.test(name) ? undefined : `group:${name}`;
}
