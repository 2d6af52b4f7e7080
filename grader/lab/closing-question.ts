/**
 * The question that ends a lab, and that a learner answers in their own words. An author writes it
 * in `question.md`, whose format `docs/authors/questions.md` describes.
 */

export const QUESTION_FILE = 'question.md';

export interface ClosingQuestion {
  readonly title: string;
  /** Markdown, like the text of a point. */
  readonly text: string;
  /** What a good answer says. */
  readonly points: readonly { readonly text: string; readonly targets: readonly Target[] }[];
}

/** Where a learner can go who has missed a point. */
export type Target = { readonly title: string } & (
  | { readonly kind: 'step'; readonly section: string }
  | { readonly kind: 'manual'; readonly path: string; readonly section: string }
  | { readonly kind: 'view'; readonly lab: string; readonly scenario: string }
  | { readonly kind: 'steer'; readonly lab: string }
  /** A mistake, or what a copy of the course has left of a link. Learners are not shown it. */
  | { readonly kind: 'unknown' }
);

const LINK =
  /^\[(.+)\]\((?:README\.md|\.\.\/\.\.\/(docs\/(?:students|tools)\/[\w-]+\.md))#(\S+)\)$/;
const COMMAND = /^`(?:npx )?lab (?:view (\S+) (\w+)|steer (\S+))`: (.+)$/;

/** Never throws: what is missing is empty, and `lab check` reports it. */
export function parseClosingQuestion(source: string): ClosingQuestion {
  const page = source.replaceAll(/^\uFEFF|\r|<!--.*?-->/gs, '');
  const [head = '', list = ''] = page.split(/^## +A good answer *$/im);
  const [, title = '', text = ''] = /^\s*(?:# (.*))?([\s\S]*)/.exec(head) ?? [];
  const [, ...items] = list.split(/^(?:[-*+]|\d+\.) /m);
  const points = items.map((item) => {
    const [text = '', ...targets] = item
      .split(/^[ \t]+[-*+] /m)
      .map((lines) => lines.replaceAll(/\s+/g, ' ').trim());
    return { text, targets: targets.map(parseTarget) };
  });
  return { title: title.trim(), text: text.trim(), points };
}

function parseTarget(item: string): Target {
  const [, title = item, path, section] = LINK.exec(item) ?? [];
  if (section)
    return path ? { kind: 'manual', title, path, section } : { kind: 'step', title, section };
  const [, lab, scenario, steeredLab, what = item] = COMMAND.exec(item) ?? [];
  if (lab && scenario) return { kind: 'view', title: what, lab, scenario: scenario.toUpperCase() };
  return steeredLab ? { kind: 'steer', title: what, lab: steeredLab } : { kind: 'unknown', title };
}
