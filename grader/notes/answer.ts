/**
 * A learner's answer to the closing question of a lab. It is a note that quotes the question, and
 * whose front matter has the numbers of the points that the learner has ticked.
 */
import type { ClosingQuestion } from '../lab/closing-question.ts';
import { GAP, NOTES_FOLDER } from './files.ts';

/** The front matter, the title and quoted question, and the answer. A learner may remove any. */
const PARTS = /^(?:--- *\n((?:(?:\w+ *:.*)?\n)+)--- *\n)?(\s*(?:# .*\s*)?(?:>.*\n?)*)([\s\S]*)/;
const TICKED = /^ticked *:(.*)\n/im;

function split(source: string) {
  const page = source.replaceAll(/^\uFEFF|\r/g, '');
  const [, fields = 'kind: answer\n', question = '', text = ''] = PARTS.exec(page) ?? [];
  return { fields, question: question.trim(), text: text.trim() };
}

const join = ({ fields, question, text }: ReturnType<typeof split>) =>
  `---\n${fields}---\n\n${question}\n\n${text || GAP}\n`;

export const answerPathOf = (slug: string): string => `${NOTES_FOLDER}/${slug}-answer.md`;

export function parseAnswer(source = '') {
  const { fields, text } = split(source);
  const [, list] = TICKED.exec(fields) ?? [];
  return {
    text: text === GAP ? '' : text,
    /** Only then may the points of a good answer be shown. */
    isWritten: !text.includes(GAP) && text.replaceAll(/<!--.*?-->|\s/gs, '') !== '',
    /** Points are numbered from 1. Undefined until the learner has said which they made. */
    ticked: list === undefined ? undefined : (list.match(/\d+/g) ?? []).map(Number),
  };
}

export function blankAnswer(
  slug: string,
  { title, text }: Omit<ClosingQuestion, 'points'>,
): string {
  const fields = `kind: answer\nlab: ${slug}\ndate: ${new Date().toLocaleDateString('sv')}\n`;
  return join({ fields, question: `# ${title}\n\n${text.replaceAll(/^/gm, '> ')}`, text: '' });
}

export const withText = (source: string, text: string): string =>
  join({ ...split(source), text: text.trim() });

export function withTicked(source: string, ticked: readonly number[]): string {
  const parts = split(source);
  const line = `ticked: ${[...new Set(ticked)].sort().join(' ') || 'none'}\n`;
  return join({ ...parts, fields: parts.fields.replace(TICKED, '') + line });
}
