/** Facebook, 23 September 2010, in miniature: a cache stampede that sustains itself. */
import { defineOutage } from 'faultlab';
import { seedsFor } from '../../labs/kit/cases.ts';
import { FEW_SEEDS } from '../../labs/kit/outages.ts';
import { DEFAULT_SITE, ENVELOPE, MORE_SERVERS, SLOW_DATABASE } from './checks/envelope.ts';
import { monitoredClauses } from './checks/pages.ts';
import { makeKeys } from './checks/site.ts';
import type { CacheRepairContract } from './checks/types.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { outputFormatters } from './feedback/format.ts';
import { questions } from './feedback/questions.ts';
import { renamedSteps } from './renamed-steps.ts';
import {
  normalOperation,
  refillsCache,
  survivesCrashes,
  survivesInvalidValue,
  survivesLongFault,
} from './scenarios/f-fix.ts';
import {
  CORRECTIONS,
  DOUBLE_FAULTS,
  MULTI_KEY_CASES,
  survivesSeries,
  valuesAreIndependent,
} from './scenarios/f-series.ts';
import { hunts } from './scenarios/h-episodes.ts';
import { capacityAloneFails, recoversWithoutVisitors, staysDown } from './scenarios/r-reproduce.ts';

const SITE = DEFAULT_SITE.nodes;

/** The seed counts for the variations of the incident, each of which has thousands of pages. */
const VARIED_SEEDS = { test: 2, grade: 18 };

export default defineOutage<CacheRepairContract>({
  slug: 'facebook-2010',
  title: 'The cache that was repaired to death: Facebook, 23 September 2010',
  summary: 'Web servers replace a wrong value in the cache, and carry on once it is right.',
  incident: {
    what: 'Facebook',
    date: '2010-09-23',
    source:
      'https://www.facebook.com/notes/facebook-engineering/more-details-on-todays-outage/431441338919',
  },
  open: ['config.ts'],
  given: ['contract.ts', 'system/web.ts', 'system/cache.ts', 'system/database.ts'],
  methods: {
    w: ['begin', 'visitors'],
    m: ['put'],
    d: ['configure', 'publish'],
    o: ['trigger'],
  },
  peers: { w: ['m', 'd'], m: [], d: [], o: [] },
  outputFormatters,
  diagnose,
  clauses: Object.values(monitoredClauses),
  envelope: ENVELOPE,
  renamedSteps,
  hunts,
  hours: '3–5',
  explain: { points: 20, questions },
  reproduce: [
    {
      id: 'R1',
      title: 'with a valid value published again, no page can be made',
      points: 18,
      nodes: SITE,
      hint: 'who removes a key from the cache, and what has it seen?',
      run: staysDown,
    },
    {
      id: 'R2',
      title: 'four times the capacity of the database alone does not help',
      points: 6,
      nodes: SITE,
      hint: 'how many queries arrive a second, and how long is the line?',
      run: capacityAloneFails,
    },
    {
      id: 'R3',
      title: 'without visitors for a minute, and then with more and more, the site comes back',
      points: 6,
      nodes: SITE,
      hint: 'what keeps the site down when all values are valid?',
      run: recoversWithoutVisitors,
    },
  ],
  steps: [
    { title: 'Ride out an invalid value', scenarios: ['F1', 'F8'] },
    { title: 'Let one server repair the cache', scenarios: ['F2', 'F7'] },
    { title: 'Keep the load low on any site', scenarios: ['F4', 'F5', 'F3'] },
    { title: 'Conclude nothing from an error', scenarios: ['F6', 'F9'] },
    {
      title: 'Withstand one fault after another',
      kind: 'hardening',
      scenarios: ['F10', 'F11', 'F12'],
    },
  ],
  fix: [
    {
      id: 'F1',
      title: 'an invalid value comes and goes, and no visitor notices',
      points: 6,
      nodes: SITE,
      seeds: VARIED_SEEDS,
      hint: 'what does a web server know while neither cache nor database has a valid value?',
      run: survivesInvalidValue(),
    },
    {
      id: 'F2',
      title: 'an invalid value that is corrected only in the database is replaced everywhere',
      points: 6,
      nodes: SITE,
      seeds: VARIED_SEEDS,
      hint: 'how does the new value get from the database into the cache?',
      run: survivesInvalidValue({ inCache: false }),
    },
    {
      id: 'F3',
      title: 'twenty invalid values at once, and no visitor notices',
      points: 5,
      nodes: SITE,
      seeds: VARIED_SEEDS,
      hint: 'what does your repair limit for each key, and what for all of them?',
      run: survivesInvalidValue({ settings: { keys: makeKeys(20) }, inCache: false }),
    },
    {
      id: 'F4',
      title: 'an invalid value in a site with twice the web servers',
      points: 4,
      nodes: MORE_SERVERS.nodes,
      seeds: VARIED_SEEDS,
      hint: 'what in your repair grows with the number of web servers?',
      run: survivesInvalidValue({ inCache: false }),
    },
    {
      id: 'F5',
      title: 'an invalid value in a site whose database is half as fast',
      points: 4,
      nodes: SITE,
      seeds: VARIED_SEEDS,
      hint: 'how long does a query take, and who asks again meanwhile?',
      run: survivesInvalidValue({ settings: SLOW_DATABASE.settings, inCache: false }),
    },
    {
      id: 'F6',
      title: 'web servers that go down during a repair do not stop it',
      points: 4,
      nodes: SITE,
      seeds: VARIED_SEEDS,
      hint: 'who repairs when the one who was about to is gone?',
      run: survivesCrashes,
    },
    {
      id: 'F7',
      title: 'a damaged cache and an empty one are filled again; then the invalid value',
      points: 5,
      nodes: SITE,
      seeds: VARIED_SEEDS,
      hint: 'what was the repair for?',
      run: refillsCache,
    },
    {
      id: 'F8',
      title: 'in normal operation changes are followed with few queries; then the invalid value',
      points: 4,
      nodes: SITE,
      seeds: VARIED_SEEDS,
      hint: 'what does your repair do when nothing is wrong?',
      run: normalOperation,
    },
    {
      id: 'F9',
      title:
        'an invalid value stays for minutes, the database stops meanwhile, and no visitor notices',
      points: 4,
      nodes: SITE,
      seeds: FEW_SEEDS,
      hint: 'what does your repair conclude from an error, or from the time that has passed?',
      run: survivesLongFault,
    },
    {
      id: 'F10',
      title: 'every correction is followed, even one that comes just after a query',
      points: 3,
      nodes: SITE,
      seeds: seedsFor(CORRECTIONS),
      hint: 'how long can it take at worst from one query to the next, and then to every page?',
      run: survivesSeries(CORRECTIONS),
    },
    {
      id: 'F11',
      title: 'pages are made and the cache is filled when two things go wrong at once',
      points: 3,
      nodes: SITE,
      seeds: seedsFor(DOUBLE_FAULTS),
      hint: 'what does your repair rely on that may be gone, too?',
      run: survivesSeries(DOUBLE_FAULTS),
    },
    {
      id: 'F12',
      title: 'twenty values are repaired, even when some stay invalid or a server stops',
      points: 2,
      nodes: SITE,
      seeds: seedsFor(MULTI_KEY_CASES, 2),
      hint: 'what does your repair keep once for all keys?',
      run: valuesAreIndependent,
    },
  ],
});
