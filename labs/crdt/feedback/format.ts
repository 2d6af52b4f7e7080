/** Formats outputs and messages for traces and stories. */

import type { MessageFormattersOf, OutputFormattersOf } from 'faultlab';
import { describeOperation, formatValue, quote } from '../checks/format.ts';
import type { CrdtContract } from '../checks/types.ts';

export const outputFormatters: OutputFormattersOf<CrdtContract> = {
  did: (report) => `${describeOperation(report)}; shows ${formatValue(report.type, report.shows)}`,
  merged: ({ from, type, shows }) =>
    `merges the ${type} of ${from}; shows ${formatValue(type, shows)}`,
  lost: ({ name, account }) => `tells ${account} that it has lost ${name}`,
  delivers: (value) => `delivers ${value}`,
  edits: ({ at, text, count, shows }) =>
    `${text === undefined ? `deletes ${count}` : `types ${quote(text)}`} at ${at}; shows ${quote(shows)}`,
  applies: (value) => `hears of an edit; shows ${quote(value.shows)}`,
};

/** In parts B and D, a submission may give these names to RPCs of its own. */
export const messageFormatters: MessageFormattersOf<CrdtContract> = {
  state({ kind, args, body }) {
    if (!('known' in Object(args) && 'type' in args)) return JSON.stringify(body) ?? '';
    return kind === 'reply' ? '' : `the ${args.type}`;
  },
  edits({ kind, args, body }) {
    if (!Array.isArray(args?.edits)) return JSON.stringify(body) ?? '';
    return kind === 'reply' ? '' : `${args.edits.length} edits`;
  },
};
