/**
 * Loads the grader into a page. It is bundled apart from the application, together with its worker
 * and the labs, so only its type is imported here.
 */
import { GRADER_FOLDER } from '../../grader-files.ts';

export type Grader = typeof import('./client.ts');

export const loadGrader = (): Promise<Grader> =>
  import(new URL(`${GRADER_FOLDER}/client.js`, document.baseURI).href);
