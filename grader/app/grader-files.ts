/** The names of the files that `bundle-grader.ts` writes, and that pages and workers load. */

export const GRADER_FOLDER = 'grader';

/** Without the file extension. */
export const labModuleOf = (slug: string) => `lab-${slug}`;
