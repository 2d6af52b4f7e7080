/** `lab up` runs a student's own store, real clients talk to it, and `lab verify` judges it. */
import {
  cpSync,
  existsSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { Redis } from 'ioredis';
import { afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { readFigures } from '../../cli/publish/figures.ts';
import { fetchStatus, findCluster, listClusters, stopDaemon } from '../../cli/servers/daemons.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { listProcesses } from '../../grader/servers/harness/machines/process-tree.ts';
import { findTool } from '../../grader/servers/network/namespaces.ts';
import { whyNetworkUnsupported } from '../../grader/servers/network/support.ts';
import { DEEP, LONG, lab, run, temporaryFolder, withEdit } from './shell.ts';

const folder = temporaryFolder();
const runLab = (args: string, exitCode = 0) => lab(args, { cwd: folder(), exitCode });
const eventually = <T>(probe: () => T) => expect.poll(probe, { timeout: 60_000, interval: 200 });
const workFile = (name: string) => join(folder(), 'work', 'kv-raft', name);
const port = () => String(findCluster(folder()).store?.port);
const redis = (...args: string[]) => run('redis-cli', ['-p', port(), ...args], { cwd: folder() });
const status = async () => (await fetchStatus(findCluster(folder())))!;
const leader = async () => (await status()).nodes.find(({ takesWrites }) => takesWrites);
const startWork = () => runLab('up kv-raft --with-reference raft --port 0');

const NODES = ['n1', 'n2', 'n3'];
const tally = async () => (await status()).tally!;

async function onEachNode(...commands: string[]): Promise<void> {
  for (const command of commands)
    for (const node of NODES) await runLab(`shell kv-raft ${node} ${command}`);
}

/** Sets the keys `k0`, `k1` and so on. */
async function setKeys(count: number, value: string): Promise<void> {
  const client = new Redis(Number(port()), '127.0.0.1');
  onTestFinished(() => client.disconnect());
  await Promise.all(Array.from({ length: count }, (_, i) => client.set(`k${i}`, value)));
}

const hasRedisCli = findTool('redis-cli') !== undefined;
if (!hasRedisCli) console.warn('skipped, no redis-cli');
const networkProblem = await whyNetworkUnsupported();

beforeAll(() => {
  writeFileSync(join(folder(), 'package.json'), '{"name": "faultlab"}');
  cpSync(solutionFolder('kv-raft'), workFile(''), { recursive: true });
});

afterEach(async () => {
  for (const cluster of listClusters(folder())) await stopDaemon(folder(), cluster);
});

async function expectValueSurvivesLeader(): Promise<void> {
  await eventually(() => redis('set', 'greeting', 'grüß dich')).toBe('OK');
  await eventually(leader).toBeDefined();
  process.kill(Number((await leader())?.figures.pid), 'SIGKILL');
  await eventually(() => redis('get', 'greeting')).toBe('grüß dich');
  await runLab('verify');
}

describe.skipIf(!hasRedisCli)('your own store', LONG, () => {
  test('a value survives kill -9 of the leader, and down leaves nothing', async () => {
    expect(await runLab('up kv-raft --solution --port 0')).toMatch(/n\d {2}follower, pid \d+/);
    await expectValueSurvivesLeader();
    await runLab('shell kv-raft n1 set text $PGDATA');
    expect(await redis('get', 'text')).toBe('$PGDATA');
    const clusterFolder = dirname(findCluster(folder()).socket);
    await runLab('down');
    expect(existsSync(clusterFolder)).toBe(false);
    expect(listProcesses().filter(({ command }) => command.includes(clusterFolder))).toEqual([]);
  });

  test('an empty value is a value', DEEP, async () => {
    await runLab('up kv-raft --solution --port 0');
    await redis('set', 'k', '');
    expect(await redis('--no-raw', 'get', 'k')).toBe('""');
    expect(await redis('--no-raw', 'get', 'other')).toBe('(nil)');
    await redis('append', 'k', 'a');
    expect([await redis('cas', 'k', 'b', 'c'), await redis('cas', 'k', 'a', 'c')]).toEqual([
      '0',
      '1',
    ]);
    await runLab('verify');
  });

  test('a value survives the leader of an independent solution, too', DEEP, async () => {
    const submission = join(folder(), 'independent');
    cpSync(solutionFolder('kv-raft'), submission, { recursive: true });
    for (const file of ['client.ts', 'server.ts']) {
      const text = `export { default } from './alternatives/independent/${file}';`;
      writeFileSync(join(submission, file), text);
    }
    await runLab('up kv-raft --submission independent --with-reference raft --port 0');
    await expectValueSurvivesLeader();
  });

  test('a server that answers reads locally is convicted after a cut', async () => {
    const edit = { find: 'await this.#raft.readIndex()', replace: 'this.#applied' };
    expect(await withEdit(workFile('server.ts'), edit, startWork)).toContain('not passed any');
    await runLab('shell kv-raft n2 cut');
    const lostCount = async () => (await status()).tally?.lost[0]?.count ?? 0;
    await eventually(lostCount).toBeGreaterThan(3);
    expect(await runLab('verify', 1)).toMatch(/✗ .*not linearizable/);
    const page = readFileSync(join(folder(), '.lab', 'view', 'kv-raft-history.html'), 'utf8');
    expect(page).toContain('<title>kv-raft: violated');
  });

  test(
    'keys that nobody has read since they were lost are counted, and convict',
    DEEP,
    async () => {
      const find = 'data: [...this.#data],';
      const replace = "data: [...this.#data].filter(([key]) => !key.startsWith('k')),";
      await withEdit(workFile('server.ts'), { find, replace }, async () => {
        await startWork();
        await setKeys(100, 'v');
        const { acknowledged } = await tally();
        await eventually(async () => (await tally()).acknowledged).toBeGreaterThan(
          acknowledged + 60,
        );
        await onEachNode('kill', 'start');
      });
      expect(await runLab('verify', 1)).toMatch(/✗ .*Lost: 100 acknowledged writes/s);
      expect(await runLab('status kv-raft')).toContain('(100 LOST)');
    },
  );

  test(
    'a store that does not answer is undecided, and a wipe loses every write',
    DEEP,
    async () => {
      await runLab('up kv-raft --solution --port 0');
      await setKeys(20, 'v');
      await onEachNode('wipe');
      expect(await runLab('verify', 3)).toMatch(/\? undecided.*Read back: 0 of/s);
      const { acknowledged } = await tally();
      await onEachNode('start');
      await runLab('verify');
      // A write may have been on its way during the wipe.
      expect((await tally()).lost[0]?.count).toBeOneOf(
        [0, 1, 2].map((less) => acknowledged - less),
      );
    },
  );

  test.skipIf(!existsSync('/dev/full'))(
    'a full disk halts a node until it is started',
    async () => {
      await runLab('up kv-raft --solution --port 0');
      const pathOf = (name: string) => join(findCluster(folder()).nodes[0]?.dataDir ?? '', name);
      // A follower that hears nobody leaves its files alone.
      await runLab('shell kv-raft n1 cut');
      await eventually(async () => (await status()).nodes[0]?.role).toBe('follower');
      renameSync(pathOf('journal'), pathOf('saved'));
      for (const name of ['journal', 'journal.next']) {
        rmSync(pathOf(name), { force: true });
        symlinkSync('/dev/full', pathOf(name));
      }
      await runLab('shell kv-raft n1 heal');
      await eventually(() => runLab('status kv-raft')).toMatch(/n1 +halted .*ENOSPC/);
      renameSync(pathOf('saved'), pathOf('journal'));
      expect(await runLab('shell kv-raft n1 start', 1)).toMatch(/halted: ENOSPC/);
      rmSync(pathOf('journal.next'));
      await runLab('shell kv-raft n1 start');
      expect((await status()).nodes[0]).toMatchObject({ role: 'follower', remarks: [] });
      expect(await runLab('shell kv-raft n1 start', 1)).toContain('already running');
    },
  );

  test('a state of several pieces reaches a follower, and outlives a restart', DEEP, async () => {
    await runLab('up kv-raft --solution --port 0');
    await runLab('shell kv-raft n3 kill');
    // The log must outgrow several snapshots before one of them holds all keys.
    for (const letter of 'abcd') await setKeys(60, letter.repeat(30_000));
    const missedIndex = Number((await leader())?.figures.applied);
    await runLab('shell kv-raft n3 start');
    const appliedOnN3 = async () => Number((await status()).nodes[2]?.figures.applied);
    await eventually(appliedOnN3).toBeGreaterThan(missedIndex);
    await runLab('shell kv-raft n1 kill');
    await setKeys(1, 'only n2 and n3 have this');
    for (const node of ['n2', 'n3']) await runLab(`shell kv-raft ${node} kill`);
    for (const node of ['n1', 'n3']) await runLab(`shell kv-raft ${node} start`);
    await runLab('verify');
  });

  test(
    'a restart keeps the data and takes new code, whose errors have file and line',
    DEEP,
    async () => {
      await startWork();
      await eventually(() => redis('set', 'kept', 'yes')).toBe('OK');
      const find = 'async put(key: string, value: string): Promise<void> {';
      const clientEdit = { find, replace: `${find} if (key === 'bad') throw new Error('oh');` };
      await withEdit(workFile('client.ts'), clientEdit, async () => {
        await onEachNode('kill');
        for (const node of ['n1', 'n2']) await runLab(`shell kv-raft ${node} start`);
      });
      await eventually(() => redis('get', 'kept')).toBe('yes');
      expect(await redis('set', 'bad', '1')).toMatch(
        /^UNKNOWN .* threw Error: oh at client.ts:\d+/,
      );
      await eventually(() => redis('get', 'kept')).toBe('yes');

      const serverEdit = { find: 'this.#raft = raft;', replace: "throw new Error('no');" };
      await withEdit(workFile('server.ts'), serverEdit, async () => {
        const threw = /threw Error: no at server.ts:\d+/;
        expect(await runLab('shell kv-raft n3 start', 1)).toMatch(threw);
        expect(await runLab('status kv-raft')).toMatch(threw);
      });
      const typo = { find: 'this.#raft = raft;', replace: 'this.#raft = = raft;' };
      await withEdit(workFile('server.ts'), typo, async () => {
        expect(await runLab('shell kv-raft n3 start', 1)).toMatch(/does not build: server.ts:\d+/);
      });
    },
  );

  test.for(['kv-server', 'replicated-kv', 'leaderless-kv', 'sharded-kv'])(
    'redis-benchmark runs on %s, and its history is correct',
    async (slug) => {
      await runLab(`up ${slug} --solution --port 0`);
      const args = ['-p', port(), ...'-t set,get -n 100 -c 5 -q'.split(' ')];
      const output = await run('redis-benchmark', args, { cwd: folder() });
      expect(output).toMatch(/SET: [\d.]+ requests per second.*GET: [\d.]+ requests/s);
      await runLab('verify');
    },
  );

  test('a fault that the contract rules out ends the history', DEEP, async () => {
    await runLab('up kv-server --solution --port 0');
    await redis('set', 'forgotten', 'yes');
    await runLab('shell kv-server n1 restart');
    await eventually(() => redis('get', 'forgotten')).toBe('');
    expect((await runLab('verify')).replaceAll('\n', ' ')).toContain('when n1 was restarted');
  });

  test.skipIf(networkProblem)('iptables deposes a leader on a real network', DEEP, async () => {
    await runLab('up kv-raft --solution --network real --port 0');
    await eventually(leader).toBeDefined();
    const name = (await leader())?.name;
    expect(await runLab(`shell kv-raft ${name} cut`)).toContain('iptables -I INPUT');
    await eventually(() => redis('set', 'after', 'cut')).toBe('OK');
    const { nodes } = await status();
    expect(nodes.filter((node) => node.takesWrites && node.name !== name)).toHaveLength(1);
    await runLab('verify');
  });

  test('lab bench measures writes, reads and a failover', DEEP, async () => {
    const output = await runLab('bench kv-raft --with-reference raft --rounds 1 --seconds 1');
    expect(output).toMatch(/yours +reference/);
    for (const label of ['writes a second', 'reads a second', 'failover after a kill, ms'])
      expect(output).toMatch(new RegExp(`^${label}( +[1-9][\\d,]*){2,3}$`, 'm'));
    expect(readFigures(join(folder(), 'work', 'kv-raft'))?.table[0]).toContain('yours');
  });
});
