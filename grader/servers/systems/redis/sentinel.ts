/** One Sentinel: a Redis process without data that monitors the master and names it to clients. */
import type { ServerState } from '../../harness/cluster/server.ts';
import { fieldsOf, MASTER_NAME } from './api.ts';
import { RedisServer } from './server.ts';

export class Sentinel extends RedisServer {
  override readonly kind = 'sentinel';
  /** A Sentinel keeps all its state in this file. */
  protected override readonly configFile = 'sentinel.conf';
  protected override readonly flags = ['--sentinel'];

  override async ready(): Promise<void> {
    await super.ready();
    // By default it polls the replicas every 10 s, and stays in TILT mode for 30 s after a stall.
    await this.command('SENTINEL', 'DEBUG', 'info-period', 500, 'tilt-period', 1000);
  }

  /** The name of the node to which it sends clients. */
  async master(): Promise<string> {
    const address = await this.command<string[] | null>(
      'SENTINEL',
      'GET-MASTER-ADDR-BY-NAME',
      MASTER_NAME,
    );
    return address ? this.nameAt(address[1]) : 'nobody';
  }

  override async state(): Promise<ServerState> {
    const master = fieldsOf(await this.command<string[]>('SENTINEL', 'MASTER', MASTER_NAME));
    return {
      role: 'sentinel',
      takesWrites: false,
      figures: { master: await this.master(), epoch: Number(master['config-epoch']) },
      remarks: master.flags?.includes('s_down')
        ? [`takes ${this.nameAt(master.port)} for dead`]
        : [],
    };
  }
}
