/** One student of a class, as the roster and the download describe them. */
import { relative } from 'node:path';
import type { DownloadItem } from './download.ts';
import type { Extension } from './late.ts';

/** What the roster says about a student. It is stored with the results, unlike the download. */
export interface ListedStudent extends Extension {
  /** Unique, and safe as a file name. */
  readonly name: string;
  /** The personal name, for pages; '' if the roster has none. */
  readonly fullName: string;
  /** The line number in the roster. The gradebook keeps this order. */
  readonly line: number;
  /** ISO 8601. */
  readonly submittedAt?: string | undefined;
  /** The name of the team, or else that of the upload which its members share. */
  readonly team?: string | undefined;
  /** Only an earlier roster of this assignment has the student. Their work still counts in the term. */
  readonly isFormer?: true | undefined;
  /** All columns of the roster, for the export. */
  readonly columns: Readonly<Record<string, string>>;
}

export interface HandIn {
  readonly upload: Upload;
  /** ISO 8601. */
  readonly submittedAt?: string | undefined;
  /** The teammate from whose row of the roster that time is. */
  readonly timedBy?: string | undefined;
  /** Canvas says that an upload was late, but not by how much. */
  readonly isMarkedLate?: true | undefined;
  /** Only the commits of a repository say when the work was done. */
  readonly hasCommits?: true | undefined;
}

export interface Student extends ListedStudent, HandIn {
  /** The raw submission time from the download, if any. */
  readonly platformTime?: string;
  /** All that the team has handed in. It takes the place of the student's own hand-in. */
  readonly teamHandIns?: readonly HandIn[];
}

export const handInsOf = (student: Student): readonly HandIn[] => student.teamHandIns ?? [student];

export type Upload =
  | { readonly type: 'none' }
  /** The match is ambiguous or a symlink, and the instructor must resolve it. */
  | { readonly type: 'unclear'; readonly reason: string }
  /** The absolute path of a folder or zip file that the roster names. It must exist. */
  | { readonly type: 'explicit-path'; readonly path: string }
  | { readonly type: 'folder'; readonly item: DownloadItem }
  | { readonly type: 'files'; readonly files: readonly UploadedFile[] };

/** An uploaded file, in a folder that also holds the files of other students. */
export interface UploadedFile {
  readonly item: DownloadItem;
  /** The name without the platform's prefix. */
  readonly name: string;
  /** Canvas numbers uploads in the order of their arrival. */
  readonly attachmentId?: number | undefined;
}

/** The folder in the download, or the latest of the files. */
export function uploadNameOf(upload: Upload): string | undefined {
  if (upload.type === 'explicit-path') return relative('.', upload.path);
  if (upload.type === 'folder') return upload.item.name;
  const files = upload.type === 'files' ? upload.files : [];
  return files.toSorted((a, b) => (b.attachmentId ?? 0) - (a.attachmentId ?? 0))[0]?.item.name;
}
