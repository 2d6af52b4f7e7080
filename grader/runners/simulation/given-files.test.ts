/** Given files are bundled together with the submission, which must not be able to change them. */
import { expect, test } from 'vitest';
import { asSimulated, scenariosOf } from '../../lab/lab.ts';
import { loadLab } from '../../lab/load.ts';
import type { Scenario } from '../../lab/scenario.ts';
import { solutionFolder } from '../../os/paths.ts';
import { openSession } from './open.ts';

const OUTAGE = { slug: 'cloudflare-2020', file: 'trigger.ts' };

interface Target {
  readonly slug: string;
  readonly file: string;
  /** The text before which the code goes. */
  readonly before?: string;
  /** A part, or the id of a scenario. */
  readonly part?: string;
}

/** Runs the first scenario of a part with this code added to a file of the solution. */
async function runWith(
  code: string,
  { slug, file, before = 'export default', part }: Target = OUTAGE,
) {
  const lab = asSimulated(await loadLab(slug));
  const edits = [{ file, find: before, replace: `${code}\n${before}` }];
  const scenario = scenariosOf(lab).find(({ id }) => id.startsWith(part ?? ''));
  const session = await openSession(lab, solutionFolder(lab.slug), { edits });
  const { result } = await session.run(scenario as Scenario, 1);
  session.close();
  return result;
}

test('a submission cannot put its own programs on the nodes', async () => {
  const { finding } = await runWith('module.exports = { default: class {} };');
  expect(finding?.evidence).toContain('module.exports is set already');
});

test('a submission cannot replace a method of the given system', async () => {
  const patchedResult = await runWith(`import { Member } from './system/member.ts';
    Reflect.set(Member.prototype, 'start', () => {});`);
  expect(patchedResult).toEqual(await runWith(''));
});

test('a submission cannot replace a method of a sealed service', async () => {
  const target = { slug: 'mapreduce', file: 'worker.ts' };
  const patch = `import Files from './files.ts';
    Reflect.set(Files.prototype, 'take', () => 'forged');`;
  expect(await runWith(patch, target)).toEqual(await runWith('', target));
});

test.for([
  ['cloudflare-2025', 'bots.ts', 'F', 'disk', 'load'],
  ['cloudflare-2025', 'rollout.ts', 'F', 'fleet', 'begin'],
  ['aws-dynamodb-2015', 'renew.ts', 'F', 'server', 'networkIsBack'],
  ['clocks', 'store.ts', 'D9', 'time', 'synchronised'],
] as const)(
  '%s: %s cannot patch the system through its argument',
  async ([slug, file, part, argument, method]) => {
    const target = { slug, file, part, before: `this.#${argument} = ${argument};` };
    const patch = `Reflect.defineProperty(${argument}, '${method}', { value() {} });`;
    expect(await runWith(patch, target)).toEqual(await runWith('', target));
  },
);
