/** The page in a real browser. Skipped where there is none, and the title says so. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { replay } from '../../../grading/replay.ts';
import { asSimulated } from '../../../lab/lab.ts';
import { loadLab, loadSolutionList } from '../../../lab/load.ts';
import type { Mutant } from '../../../lab/mutant.ts';
import { solutionFolder } from '../../../os/paths.ts';
import { CHROMIUM, launch, NO_CHROMIUM } from '../../../testing/chromium.ts';
import { cutTextsIn, overlapsIn } from '../../../testing/overlaps.ts';
import { sampleDiagram, samplePage } from '../../../testing/page.ts';
import { stateDiagramOf } from '../../../trace/state-table.ts';
import { TraceRecord } from '../../../trace/trace.ts';
import { buildRunPage, type RunPageOptions } from '../page.ts';

const skipSuffix = CHROMIUM === undefined ? ` (skipped: ${NO_CHROMIUM})` : '';

describe.skipIf(CHROMIUM === undefined)(
  `the page in a browser${skipSuffix}`,
  { timeout: 60_000, tags: ['long'] },
  () => {
    let browser: Browser;
    let folder: string;
    let sampleHtml: string;
    const problems: string[] = [];

    beforeAll(async () => {
      browser = await launch();
      sampleHtml = await buildRunPage(samplePage());
      folder = mkdtempSync(join(tmpdir(), 'faultlab-page-'));
    });
    afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
    afterAll(async () => {
      await browser?.close();
      rmSync(folder, { recursive: true, force: true });
      expect(problems).toEqual([]);
    });

    /** Opens a page, by default that of the sample run. */
    async function open(
      text = sampleHtml,
      view: { width?: number; height?: number; colorScheme?: 'light' | 'dark' } = {},
    ): Promise<Page> {
      const { width = 1280, height = 800, colorScheme = 'light' } = view;
      const context = await browser.newContext({ viewport: { width, height }, colorScheme });
      const page = await context.newPage();
      page.on('pageerror', (error) => problems.push(error.message));
      page.on('request', (request) => {
        if (!request.url().startsWith('file:')) problems.push(`asks for ${request.url()}`);
      });
      const file = join(folder, 'page.html');
      writeFileSync(file, text);
      await page.goto(`file://${file}`);
      await page.waitForSelector('html[data-ready-ms]', { state: 'attached' });
      return page;
    }

    const count = (page: Page, selector: string) => page.locator(selector).count();
    const selectedText = (page: Page) => page.locator('.row.chosen .what').textContent();
    const press = async (page: Page, ...keys: string[]) => {
      for (const key of keys) await page.keyboard.press(key);
    };

    test('draws lanes, arrows, bands, calls and the violation, which is selected and visible', async () => {
      const page = await open();
      expect(await count(page, '.lane')).toBe(3);
      const arrows = ['delivered', 'late', 'copy', 'lost'];
      const arrowCounts = await Promise.all(
        arrows.map((delivery) => count(page, `.arrow.${delivery}`)),
      );
      // The legend has one of each, and a reply.
      expect(arrowCounts).toEqual([4, 2, 2, 2]);
      for (const kind of ['leader', 'down', 'paused'])
        expect(await count(page, `.diagram .band.${kind}`)).toBe(1);
      expect(await count(page, '.diagram .operation.culprit')).toBe(1);
      expect(await selectedText(page)).toContain('✗ Rule (a paper)');
      const box = await page.locator('.row.fail').boundingBox();
      expect(box?.y).toBeGreaterThan(0);
      expect(box?.y).toBeLessThan(800);
    });

    test('steps with keys: events, those of a node, the other end, back to the violation', async () => {
      const page = await open();
      await press(page, 'ArrowUp');
      expect(await selectedText(page)).toContain('get("x") → ""');
      await press(page, 'c');
      expect(await selectedText(page)).toContain('get("x")');
      await press(page, '[');
      expect(await selectedText(page)).toContain('put("x", "1") → null');
      await press(page, 'v');
      expect(await selectedText(page)).toContain('✗ Rule');
    });

    test('shows what an event has changed in its node', async () => {
      const page = await open();
      await page.locator('.row', { hasText: 'write arrives' }).click();
      expect(await page.locator('tr.fresh').allTextContents()).toEqual(['log[] → ["x=1"]']);
      await press(page, 'v');
      expect(await page.locator('table.all th').allTextContents()).toEqual(['n2']);
    });

    test('filters by node, by kind of message, and by kind of event', async () => {
      const page = await open();
      await page.locator('.lanes label', { hasText: 'n2' }).click();
      expect(await page.locator('.row', { hasText: 'is paused' }).count()).toBe(0);
      expect(await page.locator('.lanes option').allTextContents()).toEqual([
        '1 node hidden',
        'n2',
      ]);
      await page.selectOption('#method', 'write');
      expect(await page.locator('.row.send').count()).toBe(2);
      await press(page, 'm');
      expect(await page.locator('.row.send').count()).toBe(0);
      expect(await page.locator('.count').textContent()).toMatch(/^\d+ of 28 events$/);
    });

    test('searches, goes from hit to hit, and shows only hits', async () => {
      const page = await open();
      await press(page, '/');
      await page.keyboard.type('append');
      await press(page, 'Enter', 'Escape', 'o');
      expect(await page.locator('.count').textContent()).toMatch(/^4 found, 4 of 28 events$/);
      await press(page, 'n');
      expect(await selectedText(page)).toContain('append');
    });

    test('dims the events that did not happen before the selected one', async () => {
      const page = await open();
      await page.locator('.row', { hasText: 'write arrives' }).click();
      await press(page, 'p');
      expect(await page.locator('.row.dim', { hasText: 'crashes' }).count()).toBe(1);
      expect(await page.locator('.row.dim', { hasText: 'is leader' }).count()).toBe(0);
    });

    test('a line of the story leads to its event', async () => {
      const page = await open();
      await page.locator('.story button', { hasText: 'n1 crashes' }).click();
      expect(await selectedText(page)).toContain('crashes');
    });

    test('the state diagram follows the selected event, and plays up to the violation', async () => {
      const page = await open(
        await buildRunPage({ ...samplePage(), stateDiagram: sampleDiagram() }),
      );
      const cells = () => page.locator('.state-diagram .cell').allTextContents();
      expect(await cells()).toEqual(['up', 'up', 'up']);
      await page.locator('.story button', { hasText: 'n1 crashes' }).click();
      expect(await cells()).toEqual(['<b>down</b>', 'up', 'up']);
      await press(page, 'r');
      await page.waitForSelector('.row.fail.chosen');
      expect(await page.locator('#play').textContent()).toBe('play');
      expect(await cells()).toEqual(['up', 'up', 'up']);
    });

    test('lists the messages in flight, and leads to them', async () => {
      const page = await open();
      await page.locator('.story button', { hasText: 'n1 crashes' }).click();
      await page.locator('.pending button', { hasText: 'n1 → n2 append' }).click();
      expect(await selectedText(page)).toContain('append {}');
      await press(page, 'v');
      expect(await page.locator('.pending').textContent()).toBe('In flightnothing');
    });

    test('five nodes of Raft fit 1280 pixels, with the subject and the code in sight', async () => {
      const page = await open(await buildRunPage(await raftFailure()));
      expect(await count(page, '.lane')).toBe(5);
      const isInSight = (selector: string) =>
        page.locator(selector).evaluate((element) => {
          const { x, y, width, height } = element.getBoundingClientRect();
          return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
        });
      expect(await isInSight('.source .focus')).toBe(true);
      await press(page, 'v');
      expect(await isInSight('.columns .is-subject')).toBe(true);
      for (let screen = 0; screen < 5; screen++) {
        expect([...(await cutTextsIn(page)), ...(await overlapsIn(page))]).toEqual([]);
        await press(page, ...Array(15).fill('ArrowUp'));
      }
    });

    test('one click on the last step shows the condition that granted a wrong vote', async () => {
      const edit = {
        file: 'raft.ts',
        find: '? args.lastLogIndex >=',
        replace: '? args.lastLogIndex + 1 >=',
      };
      const page = await open(await buildRunPage(await raftFailure('B14', [edit])));
      await page.locator('.story button', { hasText: 'replies' }).last().click();
      expect(await page.locator('.source .focus').textContent()).toContain('await this.#ready');
      const outcome = page.locator('.ran .outcome', { hasText: 'args.lastLogIndex + 1 >=' });
      expect(await outcome.textContent()).toMatch(/⇒ true \((\d+), \1\)$/);
      const lineCount = await count(page, '.source .line');
      await page.locator('.source .fold').first().click();
      expect(await count(page, '.source .line')).toBeGreaterThan(lineCount);
    });

    test('a wide picture opens on its subject, can be moved, and stays where it was moved', async () => {
      const columns = Array.from({ length: 200 }, (_, i) => `c${i}`);
      const rows = [
        { label: 'n1', cells: columns.map((text) => ({ text, style: 'solid' as const })) },
      ];
      const draw = () => ({ title: 'Wide', caption: '', columns, rows, subjectColumns: [100] });
      const page = await open(
        await buildRunPage({ ...samplePage(), stateDiagram: { update: () => true, draw } }),
      );
      const hiddenCounts = async () =>
        (await page.locator('.mover button', { hasText: 'more' }).allTextContents()).map((text) =>
          Number(text.replace(/\D/g, '')),
        );
      const [before = 0, after = 0] = await hiddenCounts();
      expect(Math.abs(before - after)).toBeLessThan(4);
      expect(before).toBeGreaterThan(80);
      await page.getByRole('button', { name: 'more ›' }).click();
      await press(page, 'k');
      expect((await hiddenCounts())[0]).toBeGreaterThan(before + 5);
      await page.getByRole('button', { name: 'centre' }).click();
      expect(await hiddenCounts()).toEqual([before, after]);
    });

    test('the headings of lanes describe the selected event', async () => {
      const page = await open();
      const headings = () => page.locator('.lanes .status').allInnerTexts();
      expect(await headings()).toEqual(['', '×0.5', '']);
      await page.locator('.story').getByText('n1 crashes').click();
      expect(await headings()).toEqual(['down', '×0.5', '']);
    });

    test('a dashed cell stays dashed when the finding is about it', async () => {
      const rows = [{ label: 'n1', cells: [{ text: 'old', style: 'faint' }] }] as const;
      const draw = () => ({ title: '', caption: '', columns: [''], subjectColumns: [0], rows });
      const stateDiagram = { update: () => true, draw };
      const page = await open(await buildRunPage({ ...samplePage(), stateDiagram }));
      const cell = page.locator('.state-diagram .cell');
      expect(await cell.evaluate((view) => getComputedStyle(view).outlineStyle)).toBe('dashed');
    });

    test('no two labels of bands overlap', async () => {
      const page = await open(sampleHtml, { width: 700 });
      expect(await count(page, '.diagram :is(.label text, .status div)')).toBeGreaterThan(3);
      expect(await overlapsIn(page)).toEqual([]);
    });

    test.each([
      [360, 'light'],
      [700, 'dark'],
      [1280, 'dark'],
      [1920, 'light'],
    ] as const)('fits a window of %i px, %s, and can be read', async (width, colorScheme) => {
      const page = await open(sampleHtml, { width, colorScheme });
      const overflow = await page.evaluate('document.documentElement.scrollWidth - innerWidth');
      expect(overflow).toBeLessThanOrEqual(0);
      const texts = ['.what', '.quiet .name', '.label text', '.time', '.fail .what'];
      for (const selector of texts)
        expect([selector, await contrastRatio(page, `.diagram ${selector}`)]).toEqual([
          selector,
          expect.toSatisfy((ratio: number) => ratio >= 4.5),
        ]);
    });

    test('a hundred thousand events open at the violation, and step and scroll at once', async () => {
      const page = await open(await buildRunPage(longRun(100_000)));
      expect(await selectedText(page)).toContain('✗ Rule');
      expect(await count(page, '.diagram .row')).toBeLessThan(200);
      await press(page, 'ArrowUp', 'ArrowUp');
      expect(await selectedText(page)).toContain('beat');
      await page.locator('.minimap').click({ position: { x: 10, y: 5 } });
      await page.waitForFunction(`document.querySelector('.row')?.dataset.event < 5000`);
    });
  },
);

/** The WCAG 2 contrast ratio between a text and the page background. */
function contrastRatio(page: Page, selector: string): Promise<number> {
  return page
    .locator(selector)
    .first()
    .evaluate((element) => {
      const luminance = (colour: string) => {
        const [r = 0, g = 0, b = 0] = (colour.match(/[\d.]+/g) ?? []).map((part) => {
          const c = Number(part) / 255;
          return c <= 0.03928 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4;
        });
        return 0.2126 * r + 0.7152 * g + 0.0722 * b;
      };
      const foreground = luminance(getComputedStyle(element).fill);
      const background = luminance(getComputedStyle(document.body).backgroundColor);
      return (Math.max(foreground, background) + 0.05) / (Math.min(foreground, background) + 0.05);
    });
}

/** The failure of Figure 8, with the reference's code. */
async function raftFailure(scenario = 'B4', edit?: Mutant['edit']): Promise<RunPageOptions> {
  const mutants = await loadSolutionList<Mutant>('raft', 'mutants');
  const edits = edit ?? mutants.find(({ name }) => name === 'commits-old-term-entries')?.edit;
  const run = await replay({
    lab: 'raft',
    submission: solutionFolder('raft'),
    scenario,
    seed: 1,
    edits,
  });
  const stateDiagram = stateDiagramOf(asSimulated(await loadLab('raft')));
  return { ...samplePage(), replay: run, sources: run.sources, stateDiagram };
}

/** A run of `count` events: heartbeats from n1 to n2. */
function longRun(count: number): RunPageOptions {
  const { replay, ...rest } = samplePage();
  const wire = { kind: 'request', from: 'n1', to: 'n2', method: 'beat' } as const;
  const trace = Array.from({ length: count }, (_, i) => {
    const isSend = i % 2 === 0;
    const message = {
      message: i >> 1,
      method: 'beat',
      wire: { ...wire, body: i, args: i, rpc: 1, sizeBytes: 1 },
    };
    return new TraceRecord(i, isSend ? 'n1' : 'n2', {
      kind: isSend ? 'send' : 'deliver',
      ...message,
    });
  });
  const { finding, ...result } = replay.result;
  const { core, story, ...summary } = finding as NonNullable<typeof finding>;
  const minimalResult = { ...result, finding: { ...summary, atMs: count } };
  return { ...rest, replay: { ...replay, result: minimalResult, trace } };
}
