/** Formats outputs for stories and replays. */

import type { OutputFormattersOf } from 'faultlab';
import { formatView } from '../checks/format.ts';
import type { MembershipContract } from '../checks/types.ts';

export const outputFormatters: OutputFormattersOf<MembershipContract> = {
  view: formatView,
  heard: (value) => `hears ${String(value?.from)}`,
};
