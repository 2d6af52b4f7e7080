import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { Watchdog } from './watchdog.ts';

function hangingProcess(name: string) {
  const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
  onTestFinished(() => void child.kill());
  return { pid: child.pid ?? 0, exited: once(child, 'exit').then(() => name) };
}

test.each(['inner', 'outer'])(
  'of two nested calls, the %s one is killed if it hangs',
  async (hangingCall) => {
    const [outer, inner] = [hangingProcess('outer'), hangingProcess('inner')];
    const watchdog = new Watchdog({ callMs: 100, realTimeMs: 100, rssBytes: 2 ** 32 });
    onTestFinished(() => watchdog.close());
    watchdog.begin(outer.pid);
    watchdog.begin(inner.pid);
    if (hangingCall === 'outer') watchdog.end();
    expect(await Promise.race([outer.exited, inner.exited])).toBe(hangingCall);
    expect(watchdog.killReason()?.message).toBe('no return within 100 ms');
  },
);
