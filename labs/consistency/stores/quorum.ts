/**
 * A store without a leader: each operation goes to a majority. A read first makes sure that a majority has exactly
 * what it is about to return. A write takes two such rounds: one to choose its stamp, and one to store it.
 * Without a flaw it is linearizable.
 */
import type { Answer, DesignOf, Request, Version } from './protocol.ts';
import type { Handlers, Site } from './site.ts';
import { isWrite, okFrom, stampAfter, versionsOf } from './versions.ts';

type Versions = readonly Version[];

export function quorumStore(site: Site, { flaw }: DesignOf<'quorum'>): Handlers {
  const own = () => site.state.versions ?? [];

  function merge(versions: Versions): Versions {
    const missing = versions.filter(({ id }) => !own().some((known) => known.id === id));
    if (missing.length > 0) site.save({ versions: [...own(), ...missing] });
    return own();
  }

  /** What this node and another both had; undefined when no other answers. */
  async function readWithWriteBack(): Promise<Versions | undefined> {
    for (;;) {
      const sent = own();
      const merged = await site.callAny('merge', sent);
      if (merged === undefined) return flaw === 'sloppy' ? sent : undefined;
      if (merged.length === sent.length) return sent;
      merge(merged);
    }
  }

  /** What this node or another has. Neither learns anything from it. */
  async function readWithoutWriteBack(): Promise<Versions | undefined> {
    const theirs = await site.callAny('merge', []);
    return theirs && [...own(), ...theirs];
  }

  async function read({ actions }: Request): Promise<Answer> {
    const versions = await (flaw === 'no-write-back'
      ? readWithoutWriteBack()
      : readWithWriteBack());
    return versions ? okFrom(actions, versions) : { outcome: 'fail' };
  }

  async function write({ id, actions }: Request): Promise<Answer> {
    const before = await readWithWriteBack();
    if (before === undefined) return { outcome: 'fail' };
    merge(
      versionsOf(actions, { id, stamp: flaw === 'wall-clock' ? Date.now() : stampAfter(before) }),
    );
    return (await readWithWriteBack()) ? okFrom(actions, []) : { outcome: 'unknown' };
  }

  return {
    ask: (request) => (request.actions.some(isWrite) ? write(request) : read(request)),
    merge,
  };
}
