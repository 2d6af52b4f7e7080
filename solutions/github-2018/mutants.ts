/**
 * The mutants are triggers that resemble this outage without reproducing it, and plausible repairs
 * that are wrong. Most of them survive a cut of 43 seconds, and not the next fault.
 */
import { defineMutants, mutantsIn } from 'faultlab';
import { useIndependentFix } from '../edits.ts';

const USE_INDEPENDENT_SOLUTION = useIndependentFix('failover.ts');

const mutateTrigger = mutantsIn('trigger.ts');
const PARTITION_EVENT = "{ do: 'cut-east', atMs: 60_000, forMs: 43_000 }";

const mutate = mutantsIn('failover.ts');
const independentFailover = mutantsIn('alternatives/independent/failover.ts');
const LEASE = 'readonly leaseMs: number | undefined = 60_000;';
const CROSS_REGION_TIMEOUT = 'const WAN_FAILOVER_MS = 120_000;';
const IN_REGION_TIMEOUT = 'const LOCAL_FAILOVER_MS = 10_000;';

const FIELD_DECLARATION = 'readonly #fleet: Fleet;';
const FIND_NEIGHBOURS =
  'const inRegionReplicas = reachable.filter(({ region }) => region === primary.region);';
const PROMOTE_BEST = 'if (best !== undefined) await this.#fleet.promote(best.name);';
const SET_ASIDE_CALL = 'const savedCount = await this.#fleet.setAside(name);';
const REJOIN_CALL = 'if (savedCount !== undefined) await this.#fleet.rejoin(name);';
const CANDIDATES = 'const candidates = inRegionReplicas.length > 0 ? inRegionReplicas : reachable;';
const MEASURE_SILENCE = 'const silenceMs = silenceMsOf(primary, reachable);';

export default defineMutants([
  mutateTrigger('too-short', {
    bug: 'The cut is over before anybody is promoted.',
    killedBy: 'R1',
    find: PARTITION_EVENT,
    replace: PARTITION_EVENT.replace('43_000', '9000'),
  }),
  mutateTrigger('two-primaries-briefly', {
    bug: 'The cut ends soon after the promotion: the regions part, but two primaries write for only a moment.',
    killedBy: 'R1',
    find: PARTITION_EVENT,
    replace: PARTITION_EVENT.replace('43_000', '20_000'),
  }),
  mutateTrigger('east-hangs', {
    bug: 'Everything in the East hangs: the failover is as it should be, and hardly a write is only there.',
    killedBy: 'R1',
    find: PARTITION_EVENT,
    replace: PARTITION_EVENT.replace('cut-east', 'hang-east'),
  }),
  mutateTrigger('primary-hangs', {
    bug: 'Only the primary hangs: another one in the East takes over.',
    killedBy: 'R1',
    find: PARTITION_EVENT,
    replace: PARTITION_EVENT.replace('cut-east', 'hang-primary'),
  }),
  mutateTrigger('controller-cut-off', {
    bug: 'Only the controller cannot be reached: nobody is promoted, and nobody minds.',
    killedBy: 'R1',
    find: PARTITION_EVENT,
    replace: PARTITION_EVENT.replace('cut-east', 'cut-controller'),
  }),

  mutate('lease-alone', {
    bug: 'The West still takes over after 10 s, but the primary stops after 8: never two, and yet writes are lost.',
    killedBy: 'F1',
    common: true,
    isExample: true,
    edit: [
      { find: LEASE, replace: LEASE.replace('60_000', '8000') },
      { find: CROSS_REGION_TIMEOUT, replace: 'const WAN_FAILOVER_MS = 10_000;' },
    ],
  }),
  mutate('a-minute', {
    bug: 'The West waits for a minute: long enough for the cut of that day.',
    killedBy: 'F2',
    common: true,
    edit: [
      { find: CROSS_REGION_TIMEOUT, replace: 'const WAN_FAILOVER_MS = 60_000;' },
      { find: LEASE, replace: LEASE.replace('60_000', '50_000') },
    ],
  }),
  mutate('two-minutes-everywhere', {
    bug: 'Every failover waits for two minutes, even one within a region.',
    killedBy: 'F3',
    find: IN_REGION_TIMEOUT,
    replace: 'const LOCAL_FAILOVER_MS = 120_000;',
    common: true,
  }),
  mutate('most-writes-anywhere', {
    bug: 'A database of the West becomes the primary, even when the neighbours of the old one answer.',
    killedBy: 'F3',
    find: 'const candidates = inRegionReplicas.length > 0 ? inRegionReplicas : reachable;',
    replace:
      "const candidates = [...reachable].sort((a) => (a.region === 'west' ? -1 : 1)).slice(0, 1);",
  }),
  mutate('first-of-the-list', {
    bug: 'The first neighbour that answers becomes the primary, whatever it has.',
    killedBy: 'F4',
    find: '.sort((a, b) => b.position - a.position);',
    replace: '.sort((a, b) => (a.name < b.name ? -1 : 1));',
    common: true,
  }),
  mutate('never-across', {
    bug: 'No database of another region is ever promoted.',
    killedBy: 'F5',
    find: 'const candidates = inRegionReplicas.length > 0 ? inRegionReplicas : reachable;',
    replace: 'const candidates = inRegionReplicas;',
    common: true,
  }),
  mutate('waits-without-a-lease', {
    bug: 'The West waits for two minutes, and a primary that is cut off never stops.',
    killedBy: 'F6',
    find: LEASE,
    replace: 'readonly leaseMs: number | undefined = undefined;',
    common: true,
  }),
  mutate('lease-too-long', {
    bug: 'A primary that is cut off stops after 150 s, and the West takes over after 120.',
    killedBy: 'F6',
    find: LEASE,
    replace: LEASE.replace('60_000', '150_000'),
  }),
  mutate('forgets', {
    bug: 'The East rejoins at once, and its writes of the first minute are gone.',
    killedBy: 'F6',
    find: 'const savedCount = await this.#fleet.setAside(name);',
    replace: 'const savedCount: number | undefined = 0;',
    common: true,
  }),
  mutate('leaves-it-to-people', {
    bug: 'Databases that have diverged are left as they are.',
    killedBy: 'F6',
    find: 'if (savedCount !== undefined) await this.#fleet.rejoin(name);',
    replace: 'void savedCount;',
  }),
  mutate('adds-up', {
    bug: 'The seconds without the primary are added up, and never forgotten.',
    killedBy: 'F7',
    edit: [
      { find: 'readonly #fleet: Fleet;', replace: 'readonly #fleet: Fleet;\n  #silentS = 0;' },
      {
        find: 'const silenceMs = silenceMsOf(primary, reachable);',
        replace:
          'if (silenceMsOf(primary, reachable) > 1500) this.#silentS++;\n    const silenceMs = 1000 * this.#silentS;',
      },
    ],
  }),
  mutate('believes-itself', {
    bug: 'The controller asks nobody else whether the primary is gone.',
    killedBy: 'F8',
    find: 'return Math.min(primary.silentMs, ...reachable.map(({ sourceSilentMs }) => sourceSilentMs));',
    replace: 'return reachable.length > 0 ? primary.silentMs : 0;',
    common: true,
  }),
  mutate('near-is-east', {
    bug: '"Its region" is always the East, even when the primary is in the West.',
    killedBy: 'F9',
    find: FIND_NEIGHBOURS,
    replace: "const inRegionReplicas = reachable.filter(({ region }) => region === 'east');",
  }),
  mutate('fails-over-once', {
    bug: 'To prevent flapping, nobody is promoted for an hour after a failover.',
    killedBy: 'F9',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#notBeforeMs = 0;` },
      {
        find: PROMOTE_BEST,
        replace:
          'if (best === undefined || Date.now() < this.#notBeforeMs) return;\nif (await this.#fleet.promote(best.name)) this.#notBeforeMs = Date.now() + 3_600_000;',
      },
    ],
  }),
  mutate('rejoins-whatever-happened', {
    bug: 'A database rejoins even when the request to set its writes aside got no answer.',
    killedBy: 'F6',
    find: REJOIN_CALL,
    replace: 'await this.#fleet.rejoin(name);',
  }),
  mutate('rejoins-first', {
    bug: 'A database rejoins first, and then has nothing left to set aside.',
    killedBy: 'F6',
    find: SET_ASIDE_CALL,
    replace: `await this.#fleet.rejoin(name);\n${SET_ASIDE_CALL}`,
  }),
  mutate('one-try-to-rejoin', {
    bug: 'Each diverged database is dealt with once, whether it answers or not.',
    killedBy: 'F6',
    edit: [
      {
        find: FIELD_DECLARATION,
        replace: `${FIELD_DECLARATION}\nreadonly #handled = new Set<string>();`,
      },
      {
        find: SET_ASIDE_CALL,
        replace: `if (this.#handled.has(name)) continue;\nthis.#handled.add(name);\n${SET_ASIDE_CALL}`,
      },
    ],
  }),
  mutate('only-the-old-primary-rejoins', {
    bug: 'Only the old primary rejoins. Its replicas have the same writes, and stay diverged.',
    killedBy: 'F6',
    find: SET_ASIDE_CALL,
    replace: `if (name !== 'e1') continue;\n${SET_ASIDE_CALL}`,
  }),
  mutate('silent-neighbours-count', {
    bug: 'Neighbours count whether they answer or not, so a dead region is never left.',
    killedBy: 'F5',
    find: FIND_NEIGHBOURS,
    replace: 'const inRegionReplicas = replicas.filter(({ region }) => region === primary.region);',
  }),
  mutate('promotes-the-dead', {
    bug: 'The neighbour that had the most writes is chosen, even when it no longer answers.',
    killedBy: 'F9',
    find: CANDIDATES,
    replace:
      'const candidates = inRegionReplicas.length > 0 ? replicas.filter(({ region }) => region === primary.region) : reachable;',
  }),
  mutate('old-witnesses', {
    bug: 'What a silent replica last said about the primary counts as if it were said now.',
    killedBy: 'F5',
    find: MEASURE_SILENCE,
    replace: 'const silenceMs = silenceMsOf(primary, replicas);',
  }),
  mutate('one-witness-is-enough', {
    bug: 'The primary is gone when the controller and any one replica do not hear it, whatever the others say.',
    killedBy: 'F8',
    find: '...reachable.map(({ sourceSilentMs }) => sourceSilentMs)',
    replace: 'Math.max(0, ...reachable.map(({ sourceSilentMs }) => sourceSilentMs))',
  }),
  mutate('needs-a-majority', {
    bug: 'Nobody is promoted unless three of the five databases answer. The West has two.',
    killedBy: 'F5',
    find: MEASURE_SILENCE,
    replace: `if (reachable.length < 3) return;\n${MEASURE_SILENCE}`,
  }),
  mutate('needs-two-neighbours', {
    bug: 'A failover within a region needs two neighbours that answer.',
    killedBy: 'F9',
    find: MEASURE_SILENCE,
    replace: `if (reachable.filter(({ region }) => region === primary.region).length === 1) return;\n${MEASURE_SILENCE}`,
  }),
  mutate('short-lease', {
    bug: 'The West waits for two minutes, but a primary stops after 30 s without the controller.',
    killedBy: 'F1',
    find: LEASE,
    replace: 'readonly leaseMs: number | undefined = 30_000;',
  }),
  mutate('long-gap', {
    bug: 'The primary stops after 50 s, and the West takes over after 220: nobody writes in between.',
    killedBy: 'F6',
    edit: [
      { find: LEASE, replace: 'readonly leaseMs: number | undefined = 50_000;' },
      { find: CROSS_REGION_TIMEOUT, replace: 'const WAN_FAILOVER_MS = 220_000;' },
    ],
  }),
  mutate('fails-back-at-once', {
    bug: 'A database in the East is promoted as soon as it answers again, whatever it has.',
    killedBy: 'F6',
    find: 'const reachable = replicas',
    replace:
      "const back = replicas.find(({ region, silentMs }) => region === 'east' && silentMs < REACHABLE_MS);\nif (primary.region === 'west' && back !== undefined) return void (await this.#fleet.promote(back.name));\nconst reachable = replicas",
  }),
  mutate('rests-after-a-lost-promote', {
    bug: 'After `promote` the failover rests for 35 s, even when the order got no answer.',
    killedBy: 'F10',
    edit: [
      { find: FIELD_DECLARATION, replace: `${FIELD_DECLARATION}\n#notBeforeMs = 0;` },
      {
        find: PROMOTE_BEST,
        replace:
          'if (best === undefined || Date.now() < this.#notBeforeMs) return;\nthis.#notBeforeMs = Date.now() + 35_000;\nawait this.#fleet.promote(best.name);',
      },
    ],
  }),
  mutate('three-tries-then-rejoins', {
    bug: 'When three requests to set writes aside are lost, the database rejoins all the same.',
    killedBy: 'F10',
    find: SET_ASIDE_CALL,
    replace:
      'const setAside = () => this.#fleet.setAside(name);\nconst savedCount = (await setAside()) ?? (await setAside()) ?? (await setAside()) ?? 0;',
  }),
  mutate('half-of-the-witnesses', {
    bug: 'The primary is gone when half of the replicas do not hear it, even if its neighbours do.',
    killedBy: 'F10',
    find: '...reachable.map(({ sourceSilentMs }) => sourceSilentMs)',
    replace:
      'reachable.map(({ sourceSilentMs }) => sourceSilentMs).sort((a, b) => a - b)[reachable.length >> 1] ?? 0',
  }),
  mutate('promotes-without-candidate', {
    bug: 'The failover assumes that some replica answers, and crashes the controller when none does.',
    killedBy: 'F8',
    find: 'if (best !== undefined) await',
    replace: 'await',
  }),
  mutate('waits-for-the-whole-west', {
    bug: 'Nobody is promoted unless both databases in the West have confirmed that the primary is gone.',
    killedBy: 'F11',
    find: MEASURE_SILENCE,
    replace: `if (primary.region === 'east' && reachable.filter(({ region }) => region === 'west').length < 2) return;\n${MEASURE_SILENCE}`,
  }),
  mutate('cooldown-blocks-failover', {
    bug: 'Nobody is promoted within a minute of a promotion, even if the new primary dies.',
    killedBy: 'F3',
    edit: [
      { find: 'readonly #fleet: Fleet;', replace: 'readonly #fleet: Fleet;\n#promotedAtMs = 0;' },
      {
        find: 'if (best !== undefined) await this.#fleet.promote(best.name);',
        replace:
          'if (best === undefined || Date.now() - this.#promotedAtMs < 60_000) return;\nif (await this.#fleet.promote(best.name)) this.#promotedAtMs = Date.now();',
      },
    ],
  }),
  mutate('lost-promote-tries-next', {
    bug: 'After a lost promote the next replica is promoted, however far behind it is.',
    killedBy: 'F10',
    edit: [
      { find: 'const [best] =', replace: 'const ranked =' },
      {
        find: 'if (best !== undefined) await this.#fleet.promote(best.name);',
        replace: 'for (const { name } of ranked) if (await this.#fleet.promote(name)) return;',
      },
    ],
  }),
  independentFailover('set-aside-once', {
    bug: 'The writes of a database are set aside only the first time that it diverges.',
    killedBy: 'F10',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'readonly #fleet: Fleet;',
        replace: 'readonly #fleet: Fleet;\nreadonly #saved = new Set<string>();',
      },
      {
        find: 'if ((await this.#fleet.setAside(name)) !== undefined)',
        replace:
          'if (!this.#saved.has(name) && (await this.#fleet.setAside(name)) !== undefined) this.#saved.add(name);\nif (this.#saved.has(name))',
      },
    ],
  }),
  mutate('lag-forbids-promotion', {
    bug: 'A replica that is more than 100 writes behind is never promoted, even if no other is left.',
    killedBy: 'F9',
    find: 'if (best !== undefined)',
    replace: 'if (best !== undefined && best.position >= primary.position - 100)',
  }),
  mutate('witnesses-only-in-the-east', {
    bug: 'Only replicas in the East are asked whether they hear the primary, even when it is in the West.',
    killedBy: 'F9',
    find: MEASURE_SILENCE,
    replace:
      "const silenceMs = silenceMsOf(primary, reachable.filter(({ region }) => region === 'east'));",
  }),
  mutate('lag-moves-primary-west', {
    bug: 'When all neighbours lag, the West takes over, and keeps the primary after they have caught up.',
    killedBy: 'F9',
    find: CANDIDATES,
    replace:
      'const candidates = inRegionReplicas.some(({ position }) => position >= primary.position - 100) ? inRegionReplicas : reachable;',
  }),
  mutate('one-set-aside-for-all', {
    bug: 'Once one database has set its writes aside all rejoin, though that one may have lagged.',
    killedBy: 'F6',
    edit: [
      { find: FIELD_DECLARATION, replace: 'readonly #fleet: Fleet;\n#savedInEpoch = 0;' },
      {
        find: SET_ASIDE_CALL,
        replace:
          'const savedCount = this.#savedInEpoch === primary.epoch ? 0 : await this.#fleet.setAside(name);\nif (savedCount !== undefined) this.#savedInEpoch = primary.epoch;',
      },
    ],
  }),
  independentFailover('positions-compared-as-text', {
    bug: 'Log positions are ordered as strings.',
    killedBy: 'F4',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'b.position - a.position',
        replace: 'String(b.position).localeCompare(String(a.position))',
      },
    ],
  }),
  independentFailover('failback-fires-once', {
    bug: 'The failback fires only in the round in which the counter equals its threshold, so a lost promote leaves the old primary stopped and no new one.',
    killedBy: 'F10',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: '>= STEADY_ROUNDS', replace: '=== STEADY_ROUNDS' }],
  }),
  independentFailover('lease-ignores-poll-interval', {
    bug: 'The lease is exactly 43 s, though it was last renewed up to a second before the cut.',
    killedBy: 'F2',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: '50_000', replace: '43_000' }],
  }),
  independentFailover('candidate-kept-from-false-alarm', {
    bug: 'The best neighbour is picked when the primary first falls silent, and is not forgotten when the primary answers again.',
    killedBy: 'F4',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  readonly #fleet: Fleet;',
        replace: `  readonly #fleet: Fleet;
  #candidate: string | undefined;`,
      },
      {
        find: '    if (next !== undefined) await this.#fleet.promote(next.name);',
        replace: `    if (!isReachable(primary))
      this.#candidate ??= eligible.find(({ region }) => region === primary.region)?.name;
    if (next === undefined) return;
    const picked = eligible.find(({ name, region }) => name === this.#candidate && region === next.region);
    if (await this.#fleet.promote((picked ?? next).name)) this.#candidate = undefined;`,
      },
    ],
  }),
  mutate('lease-timed-by-replicas', {
    bug: 'The wait for the lease is counted from when the replicas last heard the primary, though the controller has renewed it since.',
    killedBy: 'F6',
    find: 'return Math.min(primary.silentMs, ...reachable',
    replace: `if (primary.silentMs < REACHABLE_MS) return 0;
return Math.min(...reachable`,
  }),
  mutate('lag-forbids-takeover', {
    bug: 'The other region takes over only with a replica that is nearly up to date.',
    killedBy: 'F6',
    find: 'inRegionReplicas.length > 0 ? inRegionReplicas : reachable;',
    replace:
      'inRegionReplicas.length > 0 ? inRegionReplicas : reachable.filter(({ position }) => position >= primary.position - 100);',
  }),
  mutate('caught-up-with-stale-position', {
    bug: "Any replica that has reached the primary's last known position counts as up to date, though the primary wrote on during a cut.",
    killedBy: 'F10',
    find: 'b.position - a.position',
    replace:
      'Math.max(0, primary.position - a.position) - Math.max(0, primary.position - b.position)',
  }),
  mutate('repairs-only-the-other-region', {
    bug: 'Divergence is put down to a cut between regions, so a diverged neighbour of the primary is never repaired.',
    killedBy: 'F3',
    find: '({ isDiverged }) => isDiverged',
    replace: '({ isDiverged, region }) => isDiverged && region !== primary.region',
  }),
]);
