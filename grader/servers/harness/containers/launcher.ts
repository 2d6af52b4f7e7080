/**
 * The first process in a container of a submission. It forks the submission's processes for the
 * supervisor of the pod and passes their messages on, as a container for each would start too slowly
 * for a controller that holds a lease.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { connect } from 'node:net';
import { deserialize, serialize } from 'node:v8';
import { SUBMISSION_FORK_OPTIONS } from '../machines/submission-process.ts';
import type { LauncherCalls, LauncherEvents } from './pod-protocol.ts';
import { Rpc } from './rpc.ts';

const children = new Map<number, ChildProcess>();
const socket = connect(process.argv[2] ?? '').setEncoding('utf8');

const rpc: Rpc<LauncherEvents> = new Rpc((line) => socket.write(line), {
  fork(key, file, execArgv) {
    const child = fork(file, { ...SUBMISSION_FORK_OPTIONS, execArgv: [...execArgv] });
    children.set(key, child);
    child.on('error', () => {});
    child.on('message', (message) =>
      rpc.notify('message', key, serialize(message).toString('base64')),
    );
    child.on('close', (code, signal) => {
      children.delete(key);
      rpc.notify('exit', key, code, signal);
    });
  },
  send: (key, message) =>
    void children.get(key)?.send(deserialize(Buffer.from(message, 'base64')), () => {}),
  signal: (key, name) => void children.get(key)?.kill(name),
} satisfies LauncherCalls);

socket.on('data', (text: string) => rpc.receive(text)).on('close', () => process.exit());
