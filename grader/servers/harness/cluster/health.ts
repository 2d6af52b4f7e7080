/** The health of a cluster's nodes, for `lab status` and for clients that look for a leader. */
import type { NodeId } from '../../../node.ts';
import { withDeadline } from '../../wait.ts';
import { describeLimit } from '../machines/limits.ts';
import { CLIENTS } from './links.ts';
import type { Server, ServerState } from './server.ts';
import type { Servers } from './servers.ts';

const STATE_TIMEOUT_MS = 800;

/** A node that does not report its state has the role `down`, `frozen` or `silent`. */
export interface NodeHealth extends ServerState {
  readonly name: NodeId;
}

export function healthOf({ nodes, links }: Servers): Promise<NodeHealth[]> {
  const endpoints = [...nodes.map(({ name }) => name), CLIENTS];
  return Promise.all(
    nodes.map(async (node) => {
      const { name } = node;
      const state = await stateOf(node);
      const cut = endpoints.filter(
        (endpoint) => links.isCut(name, endpoint) || links.isCut(endpoint, name),
      );
      const linkRemarks = cut.length > 0 ? [`cut from ${cut.join(', ')}`] : [];
      const limits = node.reachedLimit ? [`has reached ${describeLimit(node.reachedLimit)}`] : [];
      return { ...state, name, remarks: [...state.remarks, ...linkRemarks, ...limits] };
    }),
  );
}

const unresponsive = (role: string, ...remarks: string[]): ServerState => ({
  role,
  takesWrites: false,
  figures: {},
  remarks,
});

async function stateOf(node: Server): Promise<ServerState> {
  if (node.isPaused) return unresponsive('frozen');
  const query = async () => {
    if (await node.isRunning()) return node.state();
    const reason = await node.whyDown();
    if (reason !== undefined) return unresponsive('down', reason);
    const files = await node.list().catch(() => []);
    return files.length > 0 ? unresponsive('down') : unresponsive('down', 'its data is gone');
  };
  return withDeadline(node.name, STATE_TIMEOUT_MS, query()).catch(() =>
    unresponsive('silent', 'runs, and does not answer'),
  );
}
