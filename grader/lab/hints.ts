/**
 * The hints of a lab, all optional. A rule has the hint of its clause, unless a section
 * `## rule election-safety` of `hints.md` says more; `labs/hints.md` has those of the grader's own
 * rules. A scenario may have stages, `### 1` … below `## A1`, which come after the broken rule's hint.
 */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readText } from '../os/files.ts';
import { labFolder, ROOT } from '../os/paths.ts';
import { rulesOf } from './clause.ts';
import { type Lab, scenariosOf } from './lab.ts';
import { isForeign, type Language } from './language-names.ts';
import { FOREIGN_HINTS } from './language-wording.ts';

/** The stages of each hint, keyed by scenario (`A1`) or by rule (`rule election-safety`). */
export type Hints = ReadonlyMap<string, readonly string[]>;

/** How many hints of each scenario and rule have been read. */
export type HintReadCounts = Readonly<Record<string, number>>;

export interface Hint {
  /** The hint's key in {@link Hints} and {@link HintReadCounts}. */
  readonly key: string;
  /** Starts at 1. */
  readonly stage: number;
  readonly stages: number;
  readonly text: string;
  readonly isLast: boolean;
}

export const ruleKey = (ruleId: string) => `rule ${ruleId}`;

export const clauseHintsOf = ({ clauses = [] }: Pick<Lab, 'clauses'>): Hints =>
  new Map(
    clauses.flatMap(({ hint, ...clause }) =>
      hint === undefined ? [] : rulesOf(clause).map((rule) => [ruleKey(rule), [hint]] as const),
    ),
  );

export function hintsOf(
  lab: Pick<Lab, 'slug' | 'clauses'> & Partial<Pick<Lab, 'parts'>>,
  language?: Language,
): Hints {
  const readOrEmpty = (file: string) => (existsSync(file) ? readText(file) : '');
  const folder = labFolder(lab.slug);
  const folders = new Set([join(ROOT, 'labs'), dirname(folder), folder]);
  const [shared = [], ...own] = [...folders].map((hintsFolder) => [
    ...parseHints(readOrEmpty(join(hintsFolder, 'hints.md'))),
  ]);
  const reworded = Object.entries(isForeign(language) ? FOREIGN_HINTS[language] : {}).map(
    ([ruleId, text]) => [ruleKey(ruleId), [text]] as const,
  );
  const hints = new Map([...clauseHintsOf(lab), ...shared, ...reworded, ...own.flat()]);
  return withMistakes(withQuestions(hints, lab), readOrEmpty(join(folder, 'mistakes.md')));
}

/** Opens the first stage of a scenario with its own `hint`, which the failure of a run leaves out. */
export function withQuestions(hints: Hints, { parts = [] }: Partial<Pick<Lab, 'parts'>>): Hints {
  const extended = scenariosOf({ parts }).flatMap((scenario) => {
    const { id, hint, hidden } = scenario;
    if (hint === undefined || hidden || !('nodes' in scenario)) return [];
    const [first, ...rest] = hints.get(id) ?? [];
    const question = `This scenario was written to ask: ${hint}`;
    return [[id, [first === undefined ? question : `${question}\n\n${first}`, ...rest]] as const];
  });
  return new Map([...hints, ...extended]);
}

/** Adds the lines `- **A1** …` of `mistakes.md` as a last stage, because they give answers away. */
export function withMistakes(hints: Hints, mistakes: string): Hints {
  const bugs = new Map<string, string>();
  for (const [, id = '', bug] of mistakes.matchAll(/^- \*\*([A-Z]\d+)\*\* (.+)/gm))
    bugs.set(id, `${bugs.get(id) ?? 'Common mistakes that fail this scenario:\n'}\n- ${bug}`);
  const extended = [...bugs].map(([id, stage]) => [id, [...(hints.get(id) ?? []), stage]] as const);
  return new Map([...hints, ...extended]);
}

/**
 * The next unread hint for a scenario in which this rule broke; undefined if there are no hints.
 */
export function nextHint(
  hints: Hints,
  {
    scenario,
    ruleId,
    read,
  }: { scenario: string; ruleId?: string | undefined; read: HintReadCounts },
): Hint | undefined {
  const key = ruleId === undefined ? '' : ruleKey(ruleId);
  const [ruleHint] = hints.get(key) ?? [];
  const stages = hints.get(scenario) ?? [];
  if (ruleHint !== undefined && (read[key] === undefined || stages.length === 0))
    return { key, stage: 1, stages: 1, text: ruleHint, isLast: stages.length === 0 };
  return hintAt(hints, scenario, Math.min((read[scenario] ?? 0) + 1, stages.length));
}

/** The hint of a scenario at the given stage. */
export function hintAt(hints: Hints, scenario: string, stage: number): Hint | undefined {
  const stages = hints.get(scenario) ?? [];
  const text = stages[stage - 1];
  if (text === undefined) return undefined;
  const isLast = stage === stages.length;
  return { key: scenario, stage, stages: stages.length, text, isLast };
}

export function parseHints(markdown: string): Hints {
  const hints = new Map<string, string[]>();
  let stages: string[] | undefined;
  let lines: string[] | undefined;
  const flushStage = () => {
    if (stages && lines) stages.push(lines.join('\n').trim());
    lines = undefined;
  };
  const startHint = (key: string) => {
    flushStage();
    stages = [];
    hints.set(key, stages);
  };
  for (const line of markdown.split(/\r?\n/)) {
    const [, scenario] = /^##\s+([A-Z]\d+)\b/.exec(line) ?? [];
    const [, rule] = /^##\s+rule\s+(\S+)\s*$/.exec(line) ?? [];
    if (scenario !== undefined) startHint(scenario);
    else if (rule !== undefined) {
      startHint(ruleKey(rule));
      lines = [];
    } else if (/^###\s+\d+\b/.test(line)) {
      flushStage();
      lines = [];
    } else if (/^##?\s/.test(line)) {
      flushStage();
      stages = undefined;
    } else lines?.push(line);
  }
  flushStage();
  return hints;
}
