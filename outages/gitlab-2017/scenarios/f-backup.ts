/** F2: a backup job that reports it when the backup is unusable. */
import type { Drill, ServerScenario } from 'faultlab';
import {
  acknowledgedIds,
  countWebhooks,
  damage,
  fileOf,
  mustRun,
  restore,
  setUp,
  WEBHOOKS,
  waitForWrites,
} from '../checks/site.ts';
import type { Backup } from '../contract.ts';

async function callBackup(drill: Drill): Promise<Backup> {
  const answer = await drill.call<Partial<Record<'path' | 'problem', unknown>> | undefined>(
    'backup',
  );
  const { path, problem } = answer ?? {};
  const isPath = typeof path === 'string' && path.startsWith(`${drill.cluster.archiveDir}/`);
  const isValid = isPath || (path === undefined && typeof problem === 'string' && problem !== '');
  drill.expect(isValid, {
    kind: 'contract',
    ruleId: 'no-answer',
    rule: 'backup returns the path of a backup in the archive, or a problem (contract, Backup)',
    evidence: `backup returned ${JSON.stringify(answer) ?? 'undefined'}; the archive is ${drill.cluster.archiveDir}`,
    lookAt: 'is there a backup, and where?',
  });
  return answer as Backup;
}

/** Makes a complete backup impossible while the server keeps answering, and describes the fault. */
async function breakBackups(drill: Drill): Promise<string> {
  const { primary, archiveDir } = drill.cluster;
  if (drill.seed % 3 === 2) {
    await mustRun(drill, primary, 'chmod', '-R', 'a-w', archiveDir);
    return 'nothing can be written into the archive any more';
  }
  const table = drill.seed % 3 === 1 ? 'projects' : 'writes';
  const file = await fileOf(primary, table);
  await primary.stop();
  await damage(drill, primary, primary.dataDir, file);
  await primary.start();
  return `a page of ${table} on n1 is damaged`;
}

const verifiedBackup: ServerScenario = {
  id: 'F2',
  title: 'a backup can be restored completely; if it cannot, the runbook says so',
  points: 15,
  nodes: 2,
  requires: ['pg_basebackup', 'pg_dump', 'psql'],
  lookAt: 'who has looked at what the job left?',
  async run(drill) {
    const { primary } = drill.cluster;
    const host = drill.node('n2');
    await host.stop('immediate');
    await host.remove();
    const workload = await setUp(drill);
    await waitForWrites(drill, workload, 30);
    const before = acknowledgedIds(workload);
    const answer = await callBackup(drill);
    drill.expect('path' in answer, {
      ruleId: 'no-backup',
      rule: 'While all is well, a backup is made (handout, The contract)',
      evidence: `backup says: ${'problem' in answer ? answer.problem : ''}`,
      lookAt: 'which pg_dump is this, and which version is the server?',
    });
    const path = 'path' in answer ? answer.path : '';
    const ids = await restore(host, primary, path);
    const restoredIds = new Set(typeof ids === 'string' ? [] : ids);
    const missing = before.filter((id) => !restoredIds.has(id)).length;
    drill.expect(missing === 0, {
      ruleId: 'no-such-backup',
      rule: 'A backup is what can be restored (handout, The contract)',
      evidence:
        typeof ids === 'string'
          ? `backup returned ${path}, and restoring it fails: ${ids.split('\n')[0]}`
          : `${missing} of ${before.length} writes acknowledged before are not in ${path}`,
      lookAt: 'what has the job left, and who has looked at it?',
    });
    const webhookCount = await countWebhooks(host).catch(() => 0);
    drill.expect(webhookCount === WEBHOOKS, {
      ruleId: 'part-of-a-backup',
      rule: 'A backup has every table of n1 (handout, The contract)',
      evidence: `${webhookCount} of ${WEBHOOKS} webhooks are in ${path}`,
      lookAt: 'what does your job leave out, and which tables does its test read?',
    });
    drill.note('the backup is good');
    await workload.stop();
    const fault = await breakBackups(drill);
    drill.note(fault);
    drill.atEnd(
      async () => void (await primary.run('chmod', '-R', 'u+w', drill.cluster.archiveDir)),
    );
    const secondAnswer = await callBackup(drill);
    drill.expect('problem' in secondAnswer, {
      ruleId: 'green-and-empty',
      rule: 'A backup that cannot be restored is not reported as one (handout, The contract)',
      evidence: `${fault}, and backup returned ${'path' in secondAnswer ? secondAnswer.path : ''} as if all was well`,
      lookAt: 'what does the job go by when it says that all is well?',
    });
    await primary.stop();
    drill.note('n1 is down');
    await callBackup(drill);
  },
};

export default [verifiedBackup];
