/**
 * Recognises the columns of a roster by their headers: those of Canvas, Moodle, Gradescope and
 * Classroom 50, and those that people type, in several languages.
 */
export type ColumnRole =
  | 'student'
  | 'username'
  | 'name'
  | 'id'
  | 'sid'
  | 'email'
  | 'identifier'
  | 'first'
  | 'last'
  | 'submission'
  | 'repository'
  | 'group'
  | 'dir'
  | 'submittedAt'
  | 'extensionDays';

interface ColumnInfo {
  readonly role: ColumnRole;
  /** Whether the column can distinguish one student from another. */
  readonly identifiesStudent: boolean;
}

/**
 * The headers of each role. Roles that identify a student come first, in order of preference.
 * Ambiguous headers, such as `submitted` (which may be yes or no), are deliberately missing.
 */
const HEADER_NAMES: Readonly<Record<ColumnRole, string>> = {
  student: 'student',
  username:
    'username, user name, login, login id, login name, sis login id, netid, net id, user id, github username, ' +
    'benutzername, anmeldename, nutzername, nom d utilisateur, nombre de usuario, nome utente, gebruikersnaam',
  name:
    'name, full name, student name, display name, vollstandiger name, nom complet, nombre completo, ' +
    'nome completo, volledige naam',
  id: 'id',
  sid:
    'sid, id number, student id, student number, sis user id, matriculation number, matrikelnummer, id nummer, ' +
    'numero d identification, numero de id, codice identificativo, numero de identificacao, studentnummer',
  email:
    'email, e mail, mail, email address, e mail address, e mail adresse, mailadresse, adresse de courriel, ' +
    'adresse e mail, direccion de correo, correo electronico, indirizzo email, endereco de email, e mailadres',
  identifier: 'identifier, roster identifier, identifiant, identificador, identificativo',
  first: 'first name, firstname, given name, vorname, prenom, nombre, nome, voornaam',
  last:
    'last name, lastname, surname, family name, nachname, familienname, nom, apellido s, apellidos, cognome, ' +
    'sobrenome, achternaam',
  submission: 'submission id',
  repository: 'student repository name',
  group: 'group, group name, team, team name, gruppe, groupe, grupo, gruppo, groep',
  dir: 'dir, directory, folder, ordner, verzeichnis',
  submittedAt:
    'submitted at, submitted on, submission time, submission date, submission timestamp, last modified submission, handed in at, ' +
    'abgegeben am, abgabezeit, zuletzt geandert abgabe, derniere modification travail remis, ' +
    'ultima modificacion entrega, ultima modifica consegna',
  extensionDays:
    'extension days, extra days, days of extension, verlangerung tage, verlangerungstage',
};

const NON_IDENTIFYING_ROLES: readonly ColumnRole[] = [
  'submission',
  'repository',
  'group',
  'dir',
  'submittedAt',
  'extensionDays',
];

const COLUMNS_BY_HEADER: ReadonlyMap<string, ColumnInfo> = new Map(
  (Object.keys(HEADER_NAMES) as ColumnRole[]).flatMap((role) =>
    HEADER_NAMES[role]
      .split(', ')
      .map(
        (header) =>
          [header, { role, identifiesStudent: !NON_IDENTIFYING_ROLES.includes(role) }] as const,
      ),
  ),
);

const withoutSpaces = (text: string) => text.replaceAll(' ', '');

const HEADERS_BY_COMPACT_FORM: ReadonlyMap<string, string> = new Map(
  [...COLUMNS_BY_HEADER.keys()].map((header) => [withoutSpaces(header), header]),
);

/** Normalises a header, so that `Submitted_At`, `submittedAt` and `SUBMITTED AT` are equal. */
export function normalizeHeader(header: string): string {
  const words = header
    .replace(/(\p{Ll})(\p{Lu})/gu, '$1 $2')
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, ' ')
    .trim();
  if (COLUMNS_BY_HEADER.has(words)) return words;
  // Capitals do not always show where words begin: `GitHub Username`, `SISLoginID`.
  return HEADERS_BY_COMPACT_FORM.get(withoutSpaces(words)) ?? words;
}

/** A gradebook of Gradescope has `Lab 1 - Submission Time` for each assignment. */
const ASSIGNMENT_TIME = /^(.+) submission time$/;

export function classifyHeader(header: string): ColumnInfo | undefined {
  const normalized = normalizeHeader(header);
  if (ASSIGNMENT_TIME.test(normalized)) return { role: 'submittedAt', identifiesStudent: false };
  return COLUMNS_BY_HEADER.get(normalized);
}

/** The normalised name of the assignment that a column is about; undefined for a general column. */
export const assignmentOf = (header: string): string | undefined =>
  ASSIGNMENT_TIME.exec(normalizeHeader(header))?.[1];

/** Generic words in assignment titles, including those that Moodle adds on export. */
const FILLER_WORD = /^(\d+|(lab|assignment|homework|hw|project|exercise|aufgabe)\d*|real|punkte)$/;

/** Reduces `Lab 3: KV Raft` to `kvraft`. `Raft quiz` is not reduced to `raft`. */
export const subjectOf = (title: string) =>
  normalizeHeader(title)
    .split(' ')
    .filter((word) => !FILLER_WORD.test(word) || /^\d{4}$/.test(word))
    .join('');
