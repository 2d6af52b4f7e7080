/** The supervisor's side of launcher.ts: the processes of a submission, in one container of a pod. */
import { EventEmitter, once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { ROOT } from '../../../os/root.ts';
import type { Limit } from '../machines/limits.ts';
import type { SubmissionProcess } from '../machines/submission-process.ts';
import type { Container } from './engine.ts';
import { IMAGES, imageNameOf } from './images.ts';
import {
  type LauncherCalls,
  type LauncherEvents,
  type PodContainerSpec,
  SOCKET_FOLDER,
} from './pod-protocol.ts';
import { Rpc } from './rpc.ts';

export const LAUNCHER_FILE = join(
  ROOT,
  'dist',
  'grader',
  'servers',
  'harness',
  'containers',
  'launcher.js',
);

export class Launcher {
  /** Resolves once it can fork. Earlier requests wait for that. */
  readonly ready: Promise<unknown>;
  readonly #container: Promise<Container>;
  readonly #processes = new Map<number, EventEmitter>();
  readonly #rpc: Rpc<LauncherCalls>;
  #nextKey = 1;
  #hasEnded = false;

  constructor(name: string, start: (spec: PodContainerSpec) => Promise<Container>) {
    const path = join(SOCKET_FOLDER, name);
    const server = createServer().listen(path);
    const connected = once(server, 'connection').then(([socket]) => {
      server.close();
      return (socket as Socket)
        .setEncoding('utf8')
        .on('data', (text: string) => this.#rpc.receive(text))
        .on('error', () => {});
    });
    this.#rpc = new Rpc((line) => void connected.then((socket) => socket.write(line)), {
      message: (key, message) =>
        void this.#processes.get(key)?.emit('message', deserialize(Buffer.from(message, 'base64'))),
      exit: (key, code, signal) => this.#exit(key, code, signal),
    } satisfies LauncherEvents);
    // On this signal Node would open its debugger.
    const args = ['--disable-sigusr1', LAUNCHER_FILE, path];
    this.#container = start({ image: imageNameOf(IMAGES.node), program: 'node', args });
    const exited = this.#container.then(({ exited }) => exited);
    this.ready = Promise.race([connected, exited]);
    this.ready.catch(() => {});
    const end = () => {
      this.#hasEnded = true;
      for (const key of [...this.#processes.keys()]) this.#exit(key, null, 'SIGKILL');
    };
    exited.then(end, end);
  }

  fork(file: string, execArgv: readonly string[]): SubmissionProcess {
    const key = this.#nextKey++;
    const child = Object.assign(new EventEmitter(), {
      send: (message: unknown) =>
        this.#rpc.notify('send', key, serialize(message).toString('base64')),
      kill: (name: NodeJS.Signals) => this.#rpc.notify('signal', key, name),
    });
    this.#processes.set(key, child);
    this.#rpc.notify('fork', key, file, execArgv);
    if (this.#hasEnded) setImmediate(() => this.#exit(key, null, 'SIGKILL'));
    return child;
  }

  reachedLimit(): Promise<Limit | undefined> {
    return this.#container.then(
      (container) => container.reachedLimit(),
      () => undefined,
    );
  }

  #exit(key: number, code: number | null, signal: NodeJS.Signals | null): void {
    const child = this.#processes.get(key);
    this.#processes.delete(key);
    for (const event of ['exit', 'close']) child?.emit(event, code, signal);
  }
}
