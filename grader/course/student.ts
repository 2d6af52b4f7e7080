/** One student of a class, as the roster describes them. */
export interface Student {
  /** Unique, and safe as a file name. */
  readonly name: string;
  /** The absolute path of the student's folder. It need not exist. */
  readonly folder: string;
  /** Whether the roster names this folder, so that it has to be there. */
  readonly isFolderExplicit?: true;
  /** Set if the student's folder is ambiguous, with the reason. */
  readonly unclear?: string;
  /** ISO 8601. */
  readonly submittedAt?: string;
  readonly extensionDays: number;
  /** All columns of the roster, for the export. */
  readonly columns: Readonly<Record<string, string>>;
}
