/**
 * What the next day would show of a Patroni cluster: whether it can still fail over by itself, and
 * take the old primary back. docs/students/next-day.md states the same rules for learners.
 */
import { expectSoundServers } from '../../kit/postgres-next-day.ts';
import { clauses } from './clauses.ts';
import { assume, type Member, type PatroniContext, STEP_TIMEOUT, throttled } from './cluster.ts';

const hint = 'what did you change on the way, and what would the next failover do with it?';

const USES_REWIND = 'postgresql.use_pg_rewind: true';

/** The leaves of a document, such as `postgresql.use_pg_rewind: true`. */
function flatten(document: object, prefix = ''): string[] {
  return Object.entries(document).flatMap(([key, value]) =>
    value instanceof Object ? flatten(value, `${prefix}${key}.`) : `${prefix}${key}: ${value}`,
  );
}

const readConfig = async ({ cluster }: PatroniContext) =>
  flatten({ pause: false, ...(await cluster.dcs.document('config')) });

/** `undefined` while Patroni or PostgreSQL does not answer. */
async function readTags(member: Member): Promise<string | undefined> {
  const { state, tags = {} } = await member.status();
  return state === 'running' ? flatten(tags).sort().join(', ') || 'none' : undefined;
}

/** The questions, which compare with the cluster as it was when it was last healthy. */
export interface NextDay {
  /** Checks that the dynamic configuration is as before, but for this parameter of PostgreSQL. */
  expectSameConfig(exceptParameter?: string): Promise<void>;
  /** Checks the leader and those of its replicas that must be running. */
  expectLasting(leader: Member, replicas: readonly Member[]): Promise<void>;
}

/** Call this on a healthy cluster. `isSynchronous` says that commits will wait for a replica. */
export async function prepareNextDay(
  ctx: PatroniContext,
  { isSynchronous = false } = {},
): Promise<NextDay> {
  const { members } = ctx.cluster;
  const configBefore = new Set(await readConfig(ctx));
  const tagsBefore = new Map<Member, string | undefined>();
  for (const member of members) {
    await assume(ctx, `the tags of ${member.name}`, async () => {
      tagsBefore.set(member, await readTags(member));
      return tagsBefore.get(member) !== undefined;
    });
  }

  async function expectSameTags(member: Member): Promise<void> {
    const before = tagsBefore.get(member);
    const evidence = async () =>
      `the tags of ${member.name} were ${before}, and are now ${(await readTags(member)) ?? 'unknown, as it does not run'}`;
    const isSame = async () => (await readTags(member)) === before;
    await ctx.eventually(throttled(isSame), clauses.failsNextFailover, evidence, {
      hint,
      ...STEP_TIMEOUT,
    });
  }

  return {
    async expectSameConfig(exceptParameter) {
      const after = new Set(await readConfig(ctx));
      const changes = [
        ...[...configBefore.difference(after)].map((setting) => `it had ${setting}`),
        ...[...after.difference(configBefore)].map((setting) => `it now has ${setting}`),
      ].filter((change) => !change.includes(`parameters.${exceptParameter}:`));
      ctx.check(changes.length === 0, clauses.configChanged, changes.join('; '));
    },

    async expectLasting(leader, replicas) {
      const config = await readConfig(ctx);
      ctx.check(
        !config.includes('pause: true'),
        clauses.failsNextFailover,
        'the cluster is paused, so Patroni would promote nobody',
        { hint },
      );
      ctx.check(
        config.includes(USES_REWIND),
        clauses.failsNextFailover,
        `the configuration has lost ${USES_REWIND}, so a primary that has crashed cannot rejoin`,
        { hint },
      );
      for (const member of [leader, ...replicas]) {
        await expectSameTags(member);
        const overrides = await member.sql(
          "SELECT FROM pg_file_settings WHERE name = 'synchronous_standby_names' AND sourcefile LIKE '%.auto.conf'",
        );
        const evidence = `ALTER SYSTEM has set synchronous_standby_names on ${member.name}, so Patroni does not know which replica has every commit`;
        ctx.check(overrides.length === 0, clauses.failsNextFailover, evidence, { hint });
      }
      // Patroni keeps a slot for each member on all nodes, and advances or drops it by itself.
      const keptSlots = members.map(({ name }) => name);
      const cluster = { primary: leader, standbys: replicas, keptSlots };
      await expectSoundServers(ctx, cluster, { isSynchronous });
    },
  };
}
