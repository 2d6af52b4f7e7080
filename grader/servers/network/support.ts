/** Finds out whether this machine can give each node a network namespace. */
import { runUtility } from '../harness/machines/exec.ts';
import { findTool, installHintOf, unshareFlags } from './namespaces.ts';

/** Why `--network real` cannot work here, and what would help; undefined if it can. */
export async function whyNetworkUnsupported(
  platform = process.platform,
): Promise<string | undefined> {
  if (platform !== 'linux')
    return 'only Linux has network namespaces: use a virtual machine, or WSL 2';
  if (process.env.FAULTLAB_BACKEND === 'containers')
    return 'it runs installed programs, and FAULTLAB_BACKEND is containers: unset that';
  const missing = (['unshare', 'nsenter', 'ip', 'iptables'] as const).find(
    (name) => !findTool(name),
  );
  if (missing) return installHintOf(missing);
  const probe = [findTool('ip') ?? 'ip', 'link', 'add', 'type', 'veth'];
  const { error } = await runUtility('unshare', [...unshareFlags(), '--', ...probe]);
  return (
    error &&
    `this user may not build a network in a namespace (${error}). That needs root, or unprivileged user namespaces, which Ubuntu 24.04 and most containers forbid`
  );
}
