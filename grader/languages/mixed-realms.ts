/**
 * Lets the nodes that a lab gives as a whole run their TypeScript beside a foreign program. They
 * have realms of their own, so the program reaches them only through the simulated network.
 */
import type { NodeRealm } from '../realm/realm.ts';
import type { Realms } from '../realm/realms.ts';
import { kindOf } from '../sim/names.ts';

export function mixRealms(foreign: Realms, given: Realms, givenKinds: readonly string[]): Realms {
  /** Which node a slot holds is known only when that is attached. */
  const eitherOf = (foreignRealm: NodeRealm, givenRealm: NodeRealm): NodeRealm => {
    let realm = foreignRealm;
    return {
      get api() {
        return realm.api;
      },
      attach(node) {
        realm = givenKinds.includes(kindOf(node.id ?? '')) ? givenRealm : foreignRealm;
        return realm.attach(node);
      },
      drain: () => realm.drain(),
      abandonEvent: () => realm.abandonEvent?.(),
      get remark() {
        return realm.remark;
      },
    };
  };
  return {
    acquire(count, sharing) {
      const givenRealms = given.acquire(count, sharing);
      return foreign
        .acquire(count, sharing)
        .map((realm, slot) => eitherOf(realm, givenRealms[slot] as NodeRealm));
    },
    mark: (step) => given.mark(step),
    unhandledRejection: () => given.unhandledRejection(),
    discard() {
      foreign.discard();
      given.discard();
    },
    close() {
      foreign.close();
      given.close();
    },
  };
}
