/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { replaceFunction, useIndependentSolution } from '../edits.ts';

const variants: readonly Variant[] = [
  {
    name: 'quorum-and-patronictl',
    what: 'Quorum commit is set with patronictl, the leader comes from /cluster, the limit on lag and synchronous mode are lifted for one election, and the switchover names its candidate.',
    edit: [
      `export async function configure(cluster) {
  const settings = ['synchronous_mode=quorum', 'synchronous_mode_strict=on', 'failsafe_mode=on'];
  const edit = () => cluster.node('n3').run('patronictl', 'edit-config', '--force', ...settings.flatMap((s) => ['-s', s]));
  await until('the change is stored', async () => (await edit()).exitCode === 0, WAIT);
}`,
      `export async function findPrimary(cluster) {
  const { body } = await Promise.any(cluster.nodes.map((node) => node.rest('GET', '/cluster')));
  return body.members.find(({ role }) => role === 'leader')?.name;
}`,
      `async function forceFailover(cluster, node) {
  const { maximum_lag_on_failover, synchronous_mode } = (await node.rest('GET', '/config')).body;
  await patchConfig(node, { maximum_lag_on_failover: 2 ** 30, synchronous_mode: false });
  await until('there is a leader', () => findPrimary(cluster), WAIT);
  await patchConfig(node, { maximum_lag_on_failover, synchronous_mode });
}`,
      `async function switchOver(leader) {
  await until('another node leads', async () => {
    const { members } = (await leader.rest('GET', '/cluster')).body;
    const others = members.filter(({ name, tags }) => name !== leader.name && !tags?.nofailover);
    if (others.some(({ role }) => role === 'leader')) return true;
    const { name } = others.find(({ role }) => role === 'sync_standby') ?? others[0];
    await leader.run('patronictl', 'switchover', '--leader', leader.name, '--candidate', name, '--force');
  }, WAIT);
}`,
    ].map((code) => replaceFunction('runbook.ts', code)),
  },
  {
    name: 'independent',
    what: 'Written from the handout alone. Uses quorum mode, finds the primary through /cluster and SQL, ranks the disks with pg_waldump before starting any node, and switches over without naming a candidate.',
    edit: useIndependentSolution('runbook.ts'),
  },
];

export default variants;
