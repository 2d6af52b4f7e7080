/**
 * Tags each connection with the name of its source node. A member advertises one address to all
 * others, so its proxy needs that name to apply the faults of a link.
 */
import { dirname } from 'node:path';
import type { NodeId } from '../../../node.ts';
import type { Machine } from '../../harness/machines/machine.ts';

/** Python imports this module at startup. Patroni has no setting for the headers that it sends. */
const formatSiteCustomize = (
  name: NodeId,
) => `# Names this node in each HTTP request, so that its links can be cut.
from http.client import HTTPConnection

def putrequest(self, *args, original=HTTPConnection.putrequest, **options):
    original(self, *args, **options)
    self.putheader('X-Faultlab-Node', '${name}')

HTTPConnection.putrequest = putrequest
`;

export const installCallerHeader = (machine: Machine): Promise<void> =>
  machine.writeFile('../sitecustomize.py', formatSiteCustomize(machine.name));

export const callerEnvOf = ({ name, dataDir }: Machine) => ({
  PYTHONPATH: dirname(dataDir),
  // The suffix keeps pg_basebackup from being mistaken for a synchronous standby.
  PGAPPNAME: `${name}-patroni`,
});

/** Extracts the source node from an HTTP request or a PostgreSQL startup message. */
export const parseCaller = (bytes: Buffer): NodeId | undefined =>
  /(?:X-Faultlab-Node: |application_name\0)(n\d+)/.exec(bytes.toString('latin1'))?.[1];
