/** Formats the outputs of nodes for the timeline of a failure report. */
import type { OutputFormattersOf } from 'faultlab';
import type { FeatureFileContract } from '../checks/types.ts';

export const outputFormatters: OutputFormattersOf<FeatureFileContract> = {
  made: ({ version, shard, features }) =>
    `makes file ${version} from shard ${shard}: ${features} features`,
  down: ({ version, error }) => `goes down with file ${version}: ${error}`,
  up: ({ version }) => `is up with file ${version}`,
  served: ({ rightly, botsPassed, peopleBlocked, failed }) =>
    `judges ${rightly} rightly, lets ${botsPassed} bots pass, blocks ${peopleBlocked} people, fails ${failed}`,
};
