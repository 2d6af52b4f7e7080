/**
 * Allocates the ports of local servers. A port stays reserved until its cluster's folder is
 * removed, even while its server is down. Otherwise clients of that server could reach another
 * cluster.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { InfrastructureError } from '../../wait.ts';

const PORTS_FILE = 'ports.json';
const HOST = '127.0.0.1';
/** Below the ephemeral range, where an outgoing connection could take a port at any time. */
const PORTS = { min: 21_000, max: 31_999 };
const ATTEMPTS_MAX = 200;

/** Reserves free ports for the cluster of this folder. @throws {InfrastructureError} */
export async function allocatePorts(folder: string, count: number): Promise<number[]> {
  const found = new Set<number>();
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const port = PORTS.min + Math.floor(Math.random() * (PORTS.max - PORTS.min));
    // Check the reservations first. Probing binds the port, which could break its owner's start.
    if (!portsOfOthers(folder).includes(port) && (await isFree(port))) found.add(port);
    if (found.size < count) continue;
    if (tryReservePorts(folder, [...found])) return [...found];
    found.clear();
  }
  throw new InfrastructureError(`found no free port from ${PORTS.min} to ${PORTS.max - 1}`);
}

/**
 * Reserves ports for a cluster. Returns false if this or another cluster already has one of them.
 * It writes before it reads, so of two concurrent claims at least one sees the other.
 */
export function tryReservePorts(folder: string, ports: readonly number[]): boolean {
  const own = portsOf(folder);
  writeFileSync(join(folder, PORTS_FILE), JSON.stringify([...own, ...ports]));
  const taken = [...own, ...portsOfOthers(folder)];
  if (!ports.some((port) => taken.includes(port))) return true;
  writeFileSync(join(folder, PORTS_FILE), JSON.stringify(own));
  return false;
}

function portsOfOthers(folder: string): number[] {
  const others = readdirSync(dirname(folder)).filter((name) => name !== basename(folder));
  return others.flatMap((name) => portsOf(join(dirname(folder), name)));
}

function portsOf(folder: string): number[] {
  try {
    return JSON.parse(readFileSync(join(folder, PORTS_FILE), 'utf8')) as number[];
  } catch {
    return [];
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, HOST, () => server.close(() => resolve(true)));
  });
}
