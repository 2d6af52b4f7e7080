/** One Sentinel: a process of Redis that holds no data, watches the master, and says who that is. */
import type { ServerState } from '../../harness/cluster/server.ts';
import { fieldsOf, MASTER_NAME } from './api.ts';
import { RedisServer } from './server.ts';

export class Sentinel extends RedisServer {
  override readonly kind = 'sentinel';
  /** All that a Sentinel remembers. */
  protected override readonly configFile = 'sentinel.conf';
  protected override readonly flags = ['--sentinel'];

  override async ready(): Promise<void> {
    await super.ready();
    // Otherwise it looks at the replicas every 10 s, and does nothing for 30 s after the machine has stalled.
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
    const seen = fieldsOf(await this.command<string[]>('SENTINEL', 'MASTER', MASTER_NAME));
    return {
      role: 'sentinel',
      takesWrites: false,
      figures: { master: await this.master(), epoch: Number(seen['config-epoch']) },
      remarks: seen.flags?.includes('s_down') ? [`takes ${this.nameAt(seen.port)} for dead`] : [],
    };
  }
}
