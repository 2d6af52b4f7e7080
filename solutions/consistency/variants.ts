/**
 * Correct submissions that decide differently where the contract leaves it open. No scenario may
 * fail them.
 */
import type { Variant } from 'faultlab';

/** Replaces some files of the reference with another one. */
const replaceModules = (other: string, ...files: string[]) =>
  files.map((name) => ({ file: 'main.ts', find: `'./${name}.ts'`, replace: `'./${other}'` }));

const variants: readonly Variant[] = [
  {
    name: 'adaptive-search',
    what: 'Other anomalies, a leader that is forced, procedures that search: alternatives/adaptive-search/solution.ts.',
    edit: replaceModules(
      'alternatives/adaptive-search/solution.ts',
      'guarantees',
      'faults',
      'isolation',
      'classify',
    ),
  },
  {
    name: 'random-workload',
    what: 'Classifies with one long, generated workload: alternatives/random-workload/solution.ts.',
    edit: replaceModules('alternatives/random-workload/solution.ts', 'classify'),
  },
  {
    name: 'textbook',
    what: 'Old values, and keys that are read one by one: not causal, though no single guarantee is to blame.',
    edit: [
      {
        file: 'guarantees.ts',
        find: "op(40, 'c1', 'n2', read('mine'))",
        replace: "op(500, 'c1', 'n1', write('mine', 2)), op(540, 'c1', 'n2', read('mine'))",
      },
      {
        file: 'guarantees.ts',
        find: "op(40, 'c2', 'n1', read('news'))",
        replace: "op(500, 'c1', 'n1', write('news', 2)), op(540, 'c2', 'n1', read('news'))",
      },
      {
        file: 'guarantees.ts',
        find: "op(80, 'c2', 'n2', read('news'))",
        replace: "op(580, 'c2', 'n2', read('news'))",
      },
      {
        file: 'guarantees.ts',
        find: "read('album'), ",
        replace: "read('album')), op(120, 'c2', 'n2', ",
      },
      {
        file: 'guarantees.ts',
        find: "read('reply'), ",
        replace: "read('reply')), op(150, 'c3', 'n2', ",
      },
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone: tight times, each node as the leader in turn, calls that overlap.',
    edit: ['guarantees', 'faults', 'isolation', 'classify'].flatMap((name) =>
      replaceModules(`alternatives/independent/${name}.ts`, name),
    ),
  },
  {
    name: 'strict',
    what: 'The reference, but it throws when the grader breaks a promise of the contract.',
    edit: [
      {
        file: 'classify.ts',
        find: 'async function unrefutedClaims',
        replace: 'let isFirstStore = true;\n\nasync function unrefutedClaims',
      },
      {
        file: 'classify.ts',
        find: '  let kept = claims;',
        replace: `  if (!isFirstStore) throw new Error('the program did not start afresh');
  isFirstStore = false;
  let kept = claims;`,
      },
      {
        file: 'classify.ts',
        find: '    kept = kept.filter(',
        replace: `    const all: readonly unknown[] = claims.includes(ISOLATIONS[0]) ? ISOLATIONS : GUARANTEES;
    if (!broken.every((claim) => all.includes(claim))) throw new Error('unknown claims: ' + broken);
    // In both lists, each of the last three claims implies all claims before it.
    const first = Math.min(...broken.map((claim) => all.indexOf(claim)));
    if (!all.slice(Math.max(first, all.length - 3)).every((claim) => broken.includes(claim)))
      throw new Error('what includes a broken claim is broken too, but not in ' + broken);
    kept = kept.filter(`,
      },
    ],
  },
  {
    name: 'patient',
    what: 'Long rests between stages, and a procedure that sleeps.',
    edit: [
      { file: 'compose.ts', find: 'RECOVERY_MS = 700', replace: 'RECOVERY_MS = 3000' },
      {
        file: 'classify.ts',
        find: 'const broken =',
        replace: 'await new Promise((go) => setTimeout(go, 9000));\nconst broken =',
      },
    ],
  },
  {
    name: 'unpunctual',
    what: 'Each operation is up to 5 ms late.',
    edit: [
      {
        file: 'compose.ts',
        find: '({ atMs, client,',
        replace: '({ atMs: atMs + 5 * Math.random(), client,',
      },
    ],
  },
];

export default variants;
