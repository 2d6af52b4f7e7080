/** Publishes the moments at which a crash or a pause does the most harm to a node with a disk. */
import type { Cluster } from '../cluster/interface.ts';
import type { NodeId } from '../node.ts';
import { kindOf } from '../sim/names.ts';
import { NameCounter } from './name-counter.ts';
import { type Triggers, typeOf } from './triggers.ts';

export function publishDiskEvents(cluster: Cluster, triggers: Triggers): void {
  /** The files to which each node has written since it booted. */
  const writtenFiles = new Map<NodeId, Set<string>>();
  cluster.onBoot((source) => {
    if (writtenFiles.has(source)) triggers.publish({ kind: 'restart', source });
    writtenFiles.set(source, new Set());
  });
  cluster.onDiskCall((source, call, file) => {
    const files = writtenFiles.get(source);
    if (call === 'fsync') triggers.publish({ kind: 'fsync', source, name: file });
    if ((call !== 'write' && call !== 'append') || files === undefined || files.has(file)) return;
    files.add(file);
    const words = `${source} is writing to ${file}, for the first time since it booted`;
    triggers.publish({ kind: 'firstWrite', source, name: file, words });
  });

  // A correct node sends some types all the time while it writes. Each type gets the same chance.
  const busyTypes = new NameCounter();
  const checkDisk = (source: NodeId, name: string) => {
    if (!triggers.isArmedFor('sentWhileWriting')) return;
    // The node may begin its write later in the same event.
    cluster.after(0, () => {
      if (cluster.diskBacklogMs(source) === 0) return;
      const type = `${name} of ${kindOf(source)}`;
      busyTypes.add(type);
      const isChosenBy = (seed: number) => busyTypes.isChosen(type, seed);
      const words = `${source} has sent ${name} while its disk is still busy`;
      triggers.publish({ kind: 'sentWhileWriting', source, name, isChosenBy, words });
    });
  };
  cluster.onSend((message) => checkDisk(message.from, typeOf(message)));
  cluster.onEmit((source, name) => checkDisk(source, name));
}
