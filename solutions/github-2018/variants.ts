/** The variants are other correct repairs, which the grader must accept. */
import type { Variant } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const edit = (find: string, replace: string) => ({ file: 'failover.ts', find, replace });

const LEASE = 'readonly leaseMs: number | undefined = 60_000;';
const CROSS_REGION_TIMEOUT = 'const WAN_FAILOVER_MS = 120_000;';
const LOOK_SIGNATURE = 'async look({ primary, replicas }: View): Promise<void> {';
const FIELD_DECLARATION = 'readonly #fleet: Fleet;';

const variants: readonly Variant[] = [
  {
    name: 'longer',
    what: 'Another region takes over after 170 s, and a primary stops after 100.',
    edit: [
      edit(CROSS_REGION_TIMEOUT, 'const WAN_FAILOVER_MS = 170_000;'),
      edit(LEASE, LEASE.replace('60', '100')),
    ],
  },
  {
    name: 'counts-rounds',
    what: 'No time is measured: the rounds in which nobody heard the primary are counted.',
    edit: [
      edit(FIELD_DECLARATION, `${FIELD_DECLARATION}\n  #rounds = 0;`),
      edit(
        'const silenceMs = silenceMsOf(primary, reachable);',
        'this.#rounds = silenceMsOf(primary, reachable) > 3000 ? this.#rounds + 1 : 0;\n    const silenceMs = 1000 * this.#rounds;',
      ),
    ],
  },
  {
    name: 'fails-back',
    what: 'Once the databases in the East follow again, one of them is made the primary.',
    edit: [
      edit(
        LOOK_SIGNATURE,
        `${LOOK_SIGNATURE}\n    const back = replicas.find(\n      ({ region, epoch, isDiverged, silentMs, sourceSilentMs, position }) =>\n        region === 'east' && epoch === primary.epoch && !isDiverged && silentMs < REACHABLE_MS && sourceSilentMs < REACHABLE_MS && position > primary.position - 100,\n    );\n    if (primary.region === 'west' && back !== undefined) {\n      await this.#fleet.promote(back.name);\n      return;\n    }`,
      ),
    ],
  },
  {
    name: 'asks-a-majority',
    what: 'Within a region, a replica that is the only one left waits twice as long before it is promoted.',
    edit: [
      edit(
        'const candidates = inRegionReplicas.length > 0 ? inRegionReplicas : reachable;',
        'const candidates = inRegionReplicas.length > 0 ? inRegionReplicas : reachable;\n    if (inRegionReplicas.length === 1 && silenceMs < 2 * LOCAL_FAILOVER_MS) return;',
      ),
    ],
  },
  {
    name: 'sets-aside-first',
    what: 'Before a promotion every replica is asked to set writes aside, though the primary is silent.',
    edit: [
      edit(
        'const [best] = candidates',
        'await Promise.all(reachable.map(({ name }) => this.#fleet.setAside(name)));\n    const [best] = candidates',
      ),
    ],
  },
  {
    name: 'strict',
    what: 'The reference, which throws when the controller breaks a promise about looks or views.',
    edit: [
      edit(
        LOOK_SIGNATURE,
        `#isLooking = false;

  async look(view: View): Promise<void> {
    const names = new Set([view.primary, ...view.replicas].map(({ name }) => name));
    if (this.#isLooking) throw new Error('two looks at once');
    if (names.size !== 5 || view.replicas.length !== 4) throw new Error('not five databases');
    if (view.replicas.some(({ epoch }) => epoch > view.primary.epoch && view.primary.silentMs < 1))
      throw new Error('the primary is not the one that was promoted last');
    this.#isLooking = true;
    await this.#decide(view);
    this.#isLooking = false;
  }

  async #decide({ primary, replicas }: View): Promise<void> {`,
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: a short lease, and late promotions.',
    edit: useIndependentFix('failover.ts'),
  },
  {
    name: 'pauses-after-a-lost-request',
    what: 'After a `setAside` that got no answer, no database is repaired for 8 s.',
    edit: [
      {
        file: 'failover.ts',
        find: 'readonly #fleet: Fleet;',
        replace: 'readonly #fleet: Fleet;\n#notBeforeMs = 0;',
      },
      {
        file: 'failover.ts',
        find: 'const savedCount = await this.#fleet.setAside(name);',
        replace:
          'if (performance.now() < this.#notBeforeMs) break;\nconst savedCount = await this.#fleet.setAside(name);\nif (savedCount === undefined) this.#notBeforeMs = performance.now() + 8000;',
      },
    ],
  },
];

export default variants;
