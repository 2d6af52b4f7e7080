/** Reads the question that ends a lab. `docs/authors/questions.md` describes its format. */

export const QUESTION_FILE = 'question.md';

/** A target such as "`lab view raft B4`: what to see". Every other target is a link. */
export const RUN_TARGET =
  /^`lab (?:view(?= [\w-]+ )|steer(?= [\w-]+`)) ([\w-]+)(?: ([A-Z]\d+))?`: (.+)$/;

/** All texts are Markdown. */
export interface ClosingQuestion {
  readonly title: string;
  readonly text: string;
  /** What a good answer says, each with the places where a learner can learn it. */
  readonly points: readonly { readonly text: string; readonly targets: readonly string[] }[];
}

/** Never throws: what is missing is empty, and `lab check` reports it. */
export function parseClosingQuestion(source: string): ClosingQuestion {
  const page = source.replaceAll(/^\uFEFF|\r|<!--.*?-->/gs, '');
  const [head = '', list = ''] = page.split(/^## +A good answer *$/im);
  const [, title = '', text = ''] = /^\s*(?:# (.*))?([\s\S]*)/.exec(head) ?? [];
  const [, ...items] = list.split(/^(?:[-*+]|\d+\.) /m);
  const points = items.map((item) => {
    const lines = item.split(/^[ \t]+[-*+] /m);
    const [point = '', ...targets] = lines.map((line) => line.replaceAll(/\s+/g, ' ').trim());
    return { text: point, targets };
  });
  return { title: title.trim(), text: text.trim(), points };
}
