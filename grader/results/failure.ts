/**
 * A failure as a lab states it, and its conversion to the finding of a report. Reports are stored
 * and read by other programs, so their fields keep the names of version 1.
 */
import type { DescribedOperation, Finding, FindingKind } from './report.ts';

/** The argument of `cluster.fail`. The grader adds the time and the story. */
export interface Failure extends Pick<Finding, 'kind' | 'ruleId' | 'rule' | 'evidence' | 'core'> {
  /** A diagram of the evidence, such as operations over time, in lines of at most 78 columns. */
  readonly diagram?: readonly string[];
  /** A question that points the student at the concept. @default a general question */
  readonly hint?: string | undefined;
  /** The subject, on which the story, the diagnosis and the picture focus. Reports leave it out. */
  readonly about?: {
    /** The nodes involved. @default those that the evidence names */
    readonly nodes?: readonly string[];
    /** The keys, commands or similar values involved. */
    readonly keys?: readonly string[];
    /** The elements or values that are lost or wrong, or the key of a history, for the picture. */
    readonly values?: readonly string[];
    /** The log indices or slots involved, the wrong one first, for the picture. */
    readonly indices?: readonly number[];
    /** The shards involved, for the picture. */
    readonly shards?: readonly number[];
    /** The calls involved, which the page marks. */
    readonly operations?: readonly Pick<DescribedOperation, 'client' | 'callId' | 'callAtMs'>[];
    /** The start of the period that was checked. @default 0 */
    readonly sinceMs?: number;
    /** Leaves earlier events out of the story, in a run of independent trials. @default 0 */
    readonly storyFromMs?: number;
    /** The time at which things went wrong, where the story ends. @default the time of detection */
    readonly atMs?: number;
  };
}

/** What was being checked when a rule broke: an event of the trace, or the answer to a call. */
export interface Judged {
  readonly event?: number | undefined;
  readonly callId?: number | undefined;
}

/** What a failure is about, with the defaults filled in. */
export type Subject = Required<NonNullable<Failure['about']>>;

/** What a run can break: a clause, or one rule of a clause. `defineClauses` makes them. */
export interface Rule {
  /** The `ruleId` of its failures, in kebab-case: `election-safety`. */
  readonly id: string;
  /** The promise as a sentence, in Markdown. */
  readonly text: string;
  /** @default 'safety' */
  readonly kind?: FindingKind;
  /** Stands for `text` in a failure, where that is too long or needs its heading. */
  readonly headline?: string;
  /** Where to read more: `Raft §5.2`. @default 'CONTRACT.md' */
  readonly source?: string;
  /** A question that fits every violation. @default a general question */
  readonly hint?: string;
}

/**
 * What a violation may add to its evidence. A `hint` replaces that of the rule, so give one only if
 * the run proves its premise.
 */
export type ViolationDetails = Pick<Failure, 'diagram' | 'hint' | 'about' | 'core'>;

/** The failure that reports a violation of `rule`, in the rule's own words. */
export function failureOf(rule: Rule, evidence: string, details: ViolationDetails = {}): Failure {
  if (typeof rule?.text !== 'string')
    throw new Error(`the lab gives ${JSON.stringify(rule)} where a clause belongs`);
  const { id, text, kind = 'safety', headline = text, source = 'CONTRACT.md' } = rule;
  const sentence = headline.replaceAll(/`|\*\*/g, '').replace(/\.$/, '');
  const hint = details.hint ?? rule.hint;
  return { kind, ruleId: id, rule: `${sentence} (${source})`, evidence, ...details, hint };
}

/** The finding for a failure at `atMs`. It keeps `about`, which the story is made from. */
export function findingOf(failure: Failure, atMs: number): Finding & Pick<Failure, 'about'> {
  const { hint: lookAt, diagram: picture, ...rest } = failure;
  return { ...rest, ...(picture && { picture }), ...(lookAt !== undefined && { lookAt }), atMs };
}
