/**
 * A test double that implements an outage's interface of commit 411b252 still compiles: the
 * deprecated types require no member that came later. `npm run types` checks these assertions.
 */
import { expectTypeOf, test } from 'vitest';
import type { Server } from '../../outages/aws-dynamodb-2015/contract.ts';
import type { Self } from '../../outages/cloudflare-2020/contract.ts';
import type { Kept } from '../../outages/cloudflare-2025/contract.ts';
import type { Cache } from '../../outages/facebook-2010/contract.ts';
import type { Site } from '../../outages/facebook-2021/contract.ts';

test('the deprecated interfaces of outages have exactly their old members', () => {
  expectTypeOf<keyof Server>().toEqualTypeOf<
    'inService' | 'ageMs' | 'maxAgeMs' | 'renewEveryMs' | 'ask' | 'leave'
  >();
  expectTypeOf<keyof Self>().toEqualTypeOf<
    | 'id'
    | 'peers'
    | 'majority'
    | 'isLeader'
    | 'term'
    | 'logEnd'
    | 'isUpToDate'
    | 'leaderSilentMs'
    | 'answeredAgoMs'
    | 'ask'
    | 'campaign'
    | 'resign'
  >();
  expectTypeOf<keyof Kept>().toEqualTypeOf<'file' | 'keep'>();
  expectTypeOf<keyof Cache>().toEqualTypeOf<'get' | 'set' | 'remove' | 'claim'>();
  expectTypeOf<keyof Site>().toEqualTypeOf<
    'reached' | 'isAdvertised' | 'others' | 'ask' | 'advertise' | 'withdraw'
  >();
});
