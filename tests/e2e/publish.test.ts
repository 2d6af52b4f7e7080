/** What `lab publish` shows, and what it does not give away. Each secret is a canary that the tests look for. */
import { cpSync, existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { saveFigures } from '../../cli/publish/figures.ts';
import { hashSources } from '../../cli/workspace/source-hashes.ts';
import { ROOT } from '../../grader/os/root.ts';
import { readFilesRecursively } from '../../grader/testing/static-host.ts';
import { embeddedDataOf } from '../../grader/viewer/shared/build-page.ts';
import { SUBMISSIONS, writeFile, writeWorkspace } from './parrot.ts';
import { LONG, lab, temporaryFolder } from './shell.ts';

const temp = temporaryFolder();
const read = (...names: string[]) => readFileSync(join(...names), 'utf8');
const fenced = (code: string) => `\`\`\`ts\n${code}\n\`\`\``;

function writeNotes(root: string, notes: Record<string, string>): void {
  for (const [name, text] of Object.entries(notes)) writeFile(join(root, 'notes', name), text);
}

/** All that a reader can get from a site: names, pages, pictures, and the packed data of runs. */
function textOfSite(root: string): string {
  const texts = [...readFilesRecursively(join(root, 'published'))].flatMap(([name, contents]) => {
    const html = String(contents);
    if (name.includes('.run-'))
      return [name, html.slice(0, html.indexOf('<style>')), JSON.stringify(embeddedDataOf(html))];
    const decode = (_: string, base64: string) => String(Buffer.from(base64, 'base64'));
    return [name, html.replaceAll(/base64,([^"]*)/g, decode)];
  });
  return texts.join('\n');
}

/** Retries without a key. */
const PAYMENTS = `import { BANK, type Ledger, type Payment, type Shop } from './contract.ts';
// canaryComment
const canaryCondition = true;
export async function pay(shop: Shop, payment: Payment): Promise<void> {
  while (canaryCondition) {
    try {
      return await canaryFunction(shop, payment);
    } catch {}
  }
}
async function canaryFunction(shop: Shop, payment: Payment) {
  console.log('canaryLog');
  await shop.call(BANK, 'charge', payment);
}
export async function charge(ledger: Ledger, payment: Payment): Promise<void> {
  await canaryBooking(ledger, payment);
}
async function canaryBooking(ledger: Ledger, payment: Payment) {
  if (canaryCondition) await ledger.append(payment);
}
`;

describe('the site of somebody who learns alone', LONG, () => {
  const root = () => join(temp(), 'canaryFolder');
  const reference = (file: string) =>
    read(ROOT, 'solutions', file)
      .split('\n')
      .filter((line) => /^ {4,}\w.{40,}/.test(line));
  const [raftLine = ''] = reference('raft/raft.ts');
  const paxosLines = reference('paxos/replica.ts').slice(0, 15);
  let output: string;
  let site: string;
  let storedRun: string;

  beforeAll(async () => {
    const cwd = root();
    writeFile(join(cwd, 'package.json'), '{"name": "faultlab"}');
    cpSync(join(ROOT, 'cli', 'testdata', 'notes'), cwd, { recursive: true });
    await lab('start payments', { cwd });
    writeFile(join(cwd, 'work', 'payments', 'payments.ts'), PAYMENTS);
    // As after `lab reset --after`, the learner's own files have lines of the reference.
    writeFile(join(cwd, 'work', 'kept.ts'), paxosLines.join('\n'));
    // This run has all that a page of `lab view` can have, which is more than a note stores.
    await lab('view payments A3 --seed 699082258 --code --out run.html --no-open', {
      cwd,
      exitCode: 1,
    });
    storedRun = JSON.stringify({
      version: 1,
      ...(embeddedDataOf(read(cwd, 'run.html')) as object),
    });
    writeFile(join(cwd, 'work', 'secret.png'), 'canaryPicture');
    writeNotes(cwd, {
      'retry/failing.json': storedRun,
      'retry/failing.svg': `<svg><text>${cwd}/work (canaryFunction, payments.ts:13)</text></svg>`,
      'retry-699082258.md': `# Retry\n\n![](retry/failing.svg)\n\n699082258 fails in ${cwd}/work/payments/payments.ts.\n\n${fenced('const quoted = 1;')}`,
      'links.md':
        '# Links\n\n[a](payments-a3.md) [b](raft-b7.md) [c](../work/kept.ts) ![d](../work/secret.png) ![e](link.png) ![f](https://example.com/canaryPixel.png)',
      'markup.md':
        '# <img src=x onerror=alert(1)>\n\n<script>alert(2)</script>\n\n[a](javascript:alert(3)) <b onclick="alert(4)">b</b> <!-- canaryComment\n\nstill a comment -->',
      'reference.md': `# Theirs\n\n${fenced(raftLine)}`,
      'continued.md': `# Theirs, as mine\n\n${[0, 5, 10].map((i) => fenced(paxosLines.slice(i, i + 5).join('\n'))).join('\n\n')}`,
      'draft.md': '# canaryDraft\n\n[…]',
      'answer.md': '---\nkind: answer\n---\n# canaryAnswer',
      'wrong.md': '# canaryWrong\n\n![](payments-a3/failing.svg)\n\n#19 happened before #10.',
      '日本語.md': '# 日本語',
      'empty.md': '<!-- To do. -->',
      'index.md': '# Ada’s notes',
    });
    symlinkSync(join(cwd, 'work', 'secret.png'), join(cwd, 'notes', 'link.png'));
    const submission = join(cwd, 'work', 'payments');
    const table = [
      ['', 'yours'],
      ['writes a second', '4,321'],
    ];
    saveFigures(submission, { code: hashSources({}, { submission }), table, remarks: [] });
    output = await lab('publish', { cwd });
    site = textOfSite(cwd);
  }, LONG.timeout);

  test('has the notes, the postmortems and their runs', () => {
    for (const text of [
      '<h1>Ada’s notes',
      'A timeout does not mean no',
      'An alarm on replay lag',
      'in the ledger twice',
      'const</span> quoted',
    ])
      expect(site).toContain(text);
  });

  test('lists the quoted code before it writes', () => {
    expect(output).toMatch(/\| const quoted = 1;.*Wrote \d+ pages/s);
    expect(output).toContain('| $ replica: select pg_wal_replay_resume()');
  });

  test.each([
    'canaryComment',
    'canaryCondition',
    'canaryBooking',
    'canaryFunction',
    'canaryLog',
    'payments.ts:',
    '699082258',
  ])('does not have %s, which the stored run has', (canary) => {
    expect(storedRun).toContain(canary);
    expect(site).not.toContain(canary);
  });

  test('names each link and picture that it leaves out', () => {
    for (const target of ['raft-b7.md', '../work/secret.png'])
      expect(output).toContain(`notes/links.md: ${target} is not on the site`);
  });

  test('keeps the name of a note in any script as its address', () => {
    expect(site).toContain('href="日本語.html"');
  });

  test('has no path of the machine', () => {
    expect(site).toContain('fails in …/payments.ts');
    for (const path of ['canaryFolder', temp(), ROOT]) expect(site).not.toContain(path);
  });

  test('has no draft, and says so', () => {
    expect(site).not.toMatch(/canaryDraft|The longer log is the newer|2027-01-08-2/);
    expect(output).toContain('notes/draft.md: left out, as it is a draft (line 3)');
    expect(output).toContain('notes/empty.md: left out, as it is empty');
  });

  test('has no note with a wrong fact', () => {
    expect(site).not.toContain('canaryWrong');
    expect(output).toContain('notes/wrong.md: left out, as a fact is wrong in line 5');
  });

  test('has an answer only on request', async () => {
    expect(site).not.toContain('canaryAnswer');
    await lab('publish --answers --labs none', { cwd: root() });
    expect(textOfSite(root())).toContain('canaryAnswer');
  });

  test.each(['reference', 'continued'])('leaves the reference solution out of %s.md', (name) => {
    const page = read(root(), 'published', `${name}.html`);
    expect(page).toContain('The code is left out.');
    expect(page).not.toContain('<pre');
  });

  test('links only to what it has, and takes no picture from elsewhere', () => {
    expect(read(root(), 'published', 'links.html')).toMatch(
      /<p><a href="payments-a3.html"[^>]*>a<\/a> b c d e f<\/p>/,
    );
    expect(site).not.toMatch(/canaryPicture|canaryPixel/);
  });

  test('shows HTML as text', () => {
    expect(site).toContain('&lt;script&gt;alert(2)');
    expect(site).not.toMatch(/<script|<img src=x|<b |href="javascript/);
  });

  test('shows a result that its own command confirms', async () => {
    const [, command = ''] = /npx lab (test [^<]*)/.exec(site) ?? [];
    const printed = await lab(command, { cwd: root(), exitCode: 1 });
    // A slow grading prints lines of progress.
    const report = JSON.parse(printed.replaceAll(/^lab: .*/gm, ''));
    const verdicts: string[] = report.parts[0].scenarios.map(
      ({ verdict }: { verdict: string }) => verdict,
    );
    expect(site).toContain(`<code>submission</code> is <code>${report.submission}</code>`);
    expect(site).toContain(
      `>${verdicts.filter((verdict) => verdict === 'passed').length} of 5 scenarios`,
    );
  });

  test('shows figures only for the code that was measured', async () => {
    expect(site).toContain('4,321');
    writeFile(join(root(), 'work', 'payments', 'payments.ts'), `${PAYMENTS}// An edit.`);
    expect(await lab('publish', { cwd: root() })).toContain('figures are of older code');
    expect(textOfSite(root())).not.toContain('4,321');
  });

  test('does not show results that the present code has lost', async () => {
    writeFile(join(root(), 'work', 'payments', 'payments.ts'), 'canary that does not build');
    expect(await lab('publish', { cwd: root() })).toContain('payments: left out');
    expect(textOfSite(root())).not.toMatch(/of 5 scenarios|canary/);
  });

  test('--dry-run writes nothing', async () => {
    expect(await lab('publish elsewhere --dry-run', { cwd: root() })).toContain('| const quoted');
    expect(existsSync(join(root(), 'elsewhere'))).toBe(false);
  });
});

describe('a site in a course', LONG, () => {
  const COURSE =
    'seedSet: seeds.json\nassignments: [{ name: one, lab: parrot }]\nlabs: { parrot: { hidden: more.ts } }\n';
  const LINE = 'const canaryPasted = [1, 2, 3].map(String);';
  const QUOTES = [
    fenced('canaryFenced'),
    '    canaryIndented',
    'I wrote `canaryInline = 1` in `repeat`.',
    `Then ${LINE} followed (canaryFunction, parrot.ts:3).`,
    '<details>\n```\ncanaryInHtml\n```',
    '![](screen.png)',
  ];
  const CANARIES = [
    'Fenced',
    'Indented',
    'Inline',
    'Pasted',
    'Function',
    'InHtml',
    'Screenshot',
    'Typed',
  ].map((name) => `canary${name}`);
  const [instructor, student] = [() => join(temp(), 'instructor'), () => join(temp(), 'student')];
  const canariesOn = (root: string) =>
    CANARIES.filter((canary) => textOfSite(root).includes(canary));

  function writeWork(root: string): void {
    writeFile(join(root, 'work', 'parrot', 'parrot.ts'), `${SUBMISSIONS.solved}${LINE}\n`);
    writeNotes(root, {
      'quotes.md': `# Quotes\n\n${QUOTES.join('\n\n')}`,
      'screen.png': 'canaryScreenshot',
    });
    writeFile(join(root, 'postmortems', 'night.md'), '# A night\n\n    10:00:00  $ canaryTyped\n');
  }

  beforeAll(async () => {
    const cwd = writeWorkspace(instructor());
    writeFile(join(cwd, 'course.yml'), COURSE);
    writeFile(join(cwd, 'seeds.json'), '{ "version": 1, "name": "a", "seeds": [4711, 410775347] }');
    writeFile(
      join(cwd, 'more.ts'),
      "import { repeats } from './labs/parrot/repeats.ts';\nexport default [{ ...repeats('A50', 'x', 1), title: 'the canary title' }];",
    );
    writeWork(cwd);
    writeNotes(cwd, {
      'about.md': '---\nlab: parrot\nscenario: B1\n---\n# canaryHidden',
      'named.md': '# Named\n\nIt failed the canary\ntitle.',
      'seeds.md':
        '# Seeds\n\nIt failed with seed 4711, and 410775347 too, but a text comes back with seed 1.',
    });
    await lab('publish', { cwd });
  }, LONG.timeout);

  test('quotes no code without leave, but keeps the words around it', () => {
    expect(canariesOn(instructor())).toEqual([]);
    expect(textOfSite(instructor())).toContain('I wrote [code] in <code>repeat</code>.');
  });

  test('neither names nor counts a hidden scenario', () => {
    expect(textOfSite(instructor())).not.toMatch(/canaryHidden|canary\s+title|Hidden|A50|B1/);
    expect(textOfSite(instructor())).toContain('✓ 1 of 1 scenarios');
  });

  test('has no hidden seed', () => {
    expect(textOfSite(instructor())).toContain(
      'with seed …, and … too, but a text comes back with seed 1.',
    );
  });

  test('a student’s copy carries the leave, and has none without course.yml', async () => {
    writeFile(join(instructor(), 'course.yml'), `${COURSE}quoting: true\n`);
    await lab('export ../student', { cwd: instructor() });
    symlinkSync(join(ROOT, 'node_modules'), join(student(), 'node_modules'));
    writeWork(student());
    const options = { cwd: student(), root: student() };
    await lab('publish --labs none', options);
    expect(canariesOn(student())).toEqual(CANARIES);
    rmSync(join(student(), 'course.yml'));
    expect(await lab('publish --labs none', options)).toContain('does not allow quoting');
    expect(canariesOn(student())).toEqual([]);
  });
});

test('a note that lab explain has begun gives away no more than its text', LONG, async () => {
  const cwd = join(temp(), 'begun');
  const [program, note] = [
    join(cwd, 'work', 'payments', 'payments.ts'),
    join(cwd, 'notes', 'payments-a3.md'),
  ];
  writeFile(join(cwd, 'package.json'), '{"name": "faultlab"}');
  await lab('start payments', { cwd });
  writeFile(program, PAYMENTS);
  await lab('test payments A3', { cwd, exitCode: 1 });
  const mended = PAYMENTS.replace(
    '  while',
    '  payment = { ...payment, key: crypto.randomUUID() };\n  while',
  );
  writeFile(
    program,
    mended.replace(
      'if (canaryCondition)',
      'if (!ledger.entries.some(({ key }) => key === payment.key))',
    ),
  );
  await lab('test payments A3', { cwd });
  await lab('explain payments A3 --write', { cwd });
  writeFile(
    note,
    read(note)
      .replace(/```.*```/s, '')
      .replaceAll('[…]', 'Words.'),
  );
  await lab('publish --labs none', { cwd });
  expect(textOfSite(cwd)).toContain('payments-a3.run-2.html');
  expect(textOfSite(cwd).match(/.{0,40}canary.{0,40}/g)).toBeNull();
});

test('with nothing to show, it says what to do', LONG, async () => {
  const cwd = writeWorkspace(join(temp(), 'empty'));
  expect(await lab('publish', { cwd, exitCode: 2 })).toContain('lab explain --write');
});
