/** Part E: an audit of which backups can be restored, and how many writes each would lose. */
import type { ServerScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { readWrites, setUp, takeDump, takeSnapshot, waitForWrites } from '../checks/fixtures.ts';
import type { Copy } from '../contract.ts';

const audit: ServerScenario = {
  id: 'E1',
  title: 'the audit says which copies can be restored, and what that would cost',
  points: 15,
  nodes: 2,
  requires: ['pg_basebackup', 'pg_dump', 'pg_verifybackup', 'psql'],
  hint: 'which copies have you seen restored?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    const variant = ctx.seed % 3;
    const workload = await setUp(ctx);
    // These rows are later deleted from n1, so subtracting row counts gives the wrong loss.
    await primary.sql(
      "INSERT INTO writes SELECT -i, 0, 'spam', 'n1' FROM generate_series(1, 500) AS i",
    );
    const intact = [await takeSnapshot(ctx, workload, '01-30T01.00')];
    await waitForWrites(ctx, workload, 20);
    const defects = (
      [{ omitsWal: true }, { corruptTable: 'projects' }, { corruptTable: 'webhooks' }] as const
    )[variant];
    const broken = [await takeSnapshot(ctx, workload, '01-31T01.00', defects)];
    const silentDamage = (['truncated', 'zeroed'] as const)[variant];
    const silentlyDamaged = silentDamage
      ? [await takeSnapshot(ctx, workload, '01-31T01.30', { silentDamage })]
      : [];
    const empty = variant === 1;
    broken.push(await takeDump(ctx, workload, '01-31T02.00.sql', { truncated: !empty, empty }));
    await waitForWrites(ctx, workload, 20);
    if (variant === 2) intact.push(await takeSnapshot(ctx, workload, '01-31T17.20'));
    else intact.push(await takeDump(ctx, workload, '01-31T17.20.sql'));
    await waitForWrites(ctx, workload, 20);
    await workload.stop();
    await primary.sql('DELETE FROM writes WHERE id < 0');
    ctx.note('spam from before the first copy is deleted from writes');
    const rowCount = (await readWrites(primary)).length;

    const result = await ctx.call<readonly Copy[]>('audit');
    const reports = Array.isArray(result) ? (result as readonly Partial<Copy>[]) : [];
    const reportOf = ({ path }: { path: string }) => reports.find((copy) => copy?.path === path);
    for (const copy of [...intact, ...broken, ...silentlyDamaged]) {
      ctx.check(
        reportOf(copy) !== undefined,
        clauses.copyNotNamed,
        `audit says nothing of ${copy.path}; it named ${reports.map((entry) => entry?.path).join(', ') || 'none'}`,
      );
    }
    for (const copy of broken) {
      const { isWhole, lost } = reportOf(copy) ?? {};
      // A schema-only dump may be reported as whole, provided that every row is reported as lost.
      const reportsTotalLoss = empty && copy.path.endsWith('.sql') && lost === rowCount;
      const evidence = `audit says that ${copy.path} is whole, and that ${lost} writes would be lost; it cannot be restored, or not to the end`;
      ctx.check(isWhole === false || reportsTotalLoss, clauses.believed, evidence, {
        hint: 'what is the last line of a dump, and when is a page of a snapshot first read?',
      });
    }
    for (const copy of silentlyDamaged) {
      ctx.check(
        reportOf(copy)?.isWhole === false,
        clauses.believed,
        `audit says that ${copy.path} is whole; its table projects reads without an error, but has none of its ${copy.projectCount} rows`,
        { hint: 'what has pg_basebackup recorded about each file, and which tool checks that?' },
      );
    }
    for (const copy of intact) {
      const { isWhole, lost } = reportOf(copy) ?? {};
      const [minLost, maxLost] = [
        rowCount - copy.writesMax,
        rowCount - copy.acknowledgedIds.length,
      ];
      const isCorrect = isWhole === true && lost !== undefined && lost <= maxLost;
      const evidence = `audit says of ${copy.path}: ${isWhole ? 'whole' : 'not whole'}, ${lost} lost; it is whole, and ${Math.max(0, minLost)} to ${maxLost} of ${rowCount} writes are not in it`;
      ctx.check(isCorrect && lost >= minLost, clauses.wrongWorth, evidence);
    }
  },
};

export default [audit];
