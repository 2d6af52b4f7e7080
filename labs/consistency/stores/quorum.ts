/**
 * A store without a leader: each operation goes to a majority. A read first makes sure that a
 * majority has exactly what it is about to return. A write takes two such rounds: one to choose its
 * stamp, and one to store it. Without a flaw it is linearizable.
 */
import type { Answer, Request, StoreConfigOf, Version } from './protocol.ts';
import type { Handlers, Site } from './site.ts';
import { isWrite, nextStamp, okAnswer, versionsOf } from './versions.ts';

type Versions = readonly Version[];

export function quorumStore(site: Site, { flaw }: StoreConfigOf<'quorum'>): Handlers {
  const localVersions = () => site.state.versions ?? [];

  function merge(versions: Versions): Versions {
    const missing = versions.filter(({ id }) => !localVersions().some((local) => local.id === id));
    if (missing.length > 0) site.save({ versions: [...localVersions(), ...missing] });
    return localVersions();
  }

  /**
   * Returns the versions that this node and one peer both hold. If no peer replies, returns
   * undefined, or the local versions with a sloppy quorum.
   */
  async function readWithWriteBack(): Promise<Versions | undefined> {
    for (;;) {
      const sentVersions = localVersions();
      const merged = await site.callAny('merge', sentVersions);
      if (merged === undefined) return flaw === 'sloppy' ? sentVersions : undefined;
      if (merged.length === sentVersions.length) return sentVersions;
      merge(merged);
    }
  }

  /** Returns the union of this node's versions and one peer's, without updating either node. */
  async function readWithoutWriteBack(): Promise<Versions | undefined> {
    const peerVersions = await site.callAny('merge', []);
    return peerVersions && [...localVersions(), ...peerVersions];
  }

  async function read({ actions }: Request): Promise<Answer> {
    const versions = await (flaw === 'no-write-back'
      ? readWithoutWriteBack()
      : readWithWriteBack());
    return versions ? okAnswer(actions, versions) : { outcome: 'fail' };
  }

  async function write({ id, actions }: Request): Promise<Answer> {
    const priorVersions = await readWithWriteBack();
    if (priorVersions === undefined) return { outcome: 'fail' };
    merge(
      versionsOf(actions, {
        id,
        stamp: flaw === 'wall-clock' ? Date.now() : nextStamp(priorVersions),
      }),
    );
    return (await readWithWriteBack()) ? okAnswer(actions, []) : { outcome: 'unknown' };
  }

  return {
    ask: (request) => (request.actions.some(isWrite) ? write(request) : read(request)),
    merge,
  };
}
