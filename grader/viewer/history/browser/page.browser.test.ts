/** The page of a history in a real browser. Skipped where there is none, and the title says so. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { HistoryReader } from '../../../checkers/exports/formats.ts';
import { type CheckSpec, requestOfFile, runChecker } from '../../../checkers/index.ts';
import { kvStore, runStore } from '../../../checkers/testing/stores.ts';
import { accessibilityProblemsIn } from '../../../testing/accessibility.ts';
import { CHROMIUM, launch, NO_CHROMIUM } from '../../../testing/chromium.ts';
import { buildHistoryPage } from '../page.ts';

const skipSuffix = CHROMIUM === undefined ? ` (skipped: ${NO_CHROMIUM})` : '';
const MARKUP = '<img src=x onerror=alert(1)></script>';

const STALE_READ = `0 :invoke :write 1
0 :ok :write 1
2 :invoke :write "${MARKUP}"
:nemesis :info :start-partition nil
0 :invoke :write 2
0 :ok :write 2
1 :invoke :read nil
1 :ok :read 1`;

const LONG_FORK = ['[:append x 1]', '[:append y 1]', '[:r x [1]] [:r y []]', '[:r x []] [:r y [1]]']
  .map((steps, process) => `{:process ${process} :type :ok :value [${steps}]}`)
  .join('\n');

describe.skipIf(CHROMIUM === undefined)(
  `the page of a history${skipSuffix}`,
  { tags: ['long'] },
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'faultlab-page-'));
    const problems: string[] = [];
    let browser: Browser;
    let page: Page;

    beforeAll(async () => {
      browser = await launch();
      page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
      page.on('pageerror', (error) => problems.push(error.message));
      page.on('request', (request) => {
        if (!request.url().endsWith('page.html')) problems.push(`asks for ${request.url()}`);
      });
    });
    afterAll(async () => {
      await browser?.close();
      rmSync(folder, { recursive: true });
      expect(problems).toEqual([]);
    });

    async function open(text: string, spec: CheckSpec): Promise<void> {
      const reader = new HistoryReader();
      reader.push(text);
      const { operations, annotations, showTime } = reader.end();
      const request = requestOfFile(operations, { ...spec, showTime }, reader);
      const checkerResult = runChecker(request);
      const file = join(folder, 'page.html');
      writeFileSync(
        file,
        await buildHistoryPage({ title: MARKUP, request, checkerResult, annotations }),
      );
      await page.goto(`file://${file}`);
      await page.waitForSelector('html[data-ready-ms]', { state: 'attached' });
    }

    const texts = (selector: string) => page.locator(selector).allTextContents();

    test('draws lanes, the contradiction, the nemesis and the longest legal order', async () => {
      await open(STALE_READ, { model: 'register' });
      expect(await texts('h1')).toEqual([`violated${MARKUP}`]);
      expect(await texts('.client')).toEqual(['p0', 'p1', 'p2']);
      expect(await texts('.culprit.chosen text')).toEqual(['read → 1']);
      expect(await texts('.witness text')).toEqual(['write 1', 'write 2']);
      expect(await texts('.unknown title')).toEqual([`write "${MARKUP}"`]);
      expect(await texts('.annotation text')).toEqual(['start-partition']);
      expect(await texts('.longest')).toEqual([
        'It has 2 of the 4 operations, and ends in the state 2.',
      ]);
      expect(await page.locator('.order circle').count()).toBe(2);

      expect(await accessibilityProblemsIn(page)).toEqual([]);
      await page.keyboard.press('ArrowLeft');
      expect((await texts('.event :is(h2, td)')).join(' ')).toBe(
        'line 5 client p0 outcome ok called line 5 returned line 6 in the order 2 of 2 state before 1 state after 2',
      );
      await page.locator('.unknown').click();
      expect(await texts('.event pre')).toEqual([`write "${MARKUP}"`]);
    });

    test('draws a cycle with the reason for each edge', async () => {
      await open(LONG_FORK, { model: 'list-append', consistency: 'serializable' });
      expect(await texts('.edge text')).toEqual(['1.rw', '2.wr', '3.rw', '4.wr']);
      expect(await texts('.edges li')).toEqual(
        Array(4).fill(expect.stringMatching(/^T\d is before T\d \(..\): T\d read/)),
      );
      await page.locator('.node').first().click();
      expect(await texts('.chosen text')).toEqual([expect.stringMatching(/^T1 read/)]);
    });

    test('a cycle of six transactions fits the window', async () => {
      const keys = [0, 1, 2, 3, 4, 5];
      const history = [
        ...keys.map((key) => `[:r k${key} []] [:append k${(key + 1) % 6} 1]`),
        keys.map((key) => `[:r k${key} [1]]`).join(' '),
      ].map((steps, process) => `{:process ${process} :type :ok :value [${steps}]}`);
      await open(history.join('\n'), { model: 'list-append', consistency: 'serializable' });
      expect(await page.locator('.node').count()).toBe(6);
      const hiddenPx = await page
        .locator('.cycle')
        .evaluate((view) => [
          view.scrollWidth - view.clientWidth,
          view.scrollHeight - view.clientHeight,
        ]);
      expect(hiddenPx).toEqual([0, 0]);
    });

    test('the box of a long transaction shows the steps of the cycle', async () => {
      const filler = [1, 2, 3, 4, 5].map((i) => `[:append k${i} 1]`).join(' ');
      const history = [
        `${filler} [:r x []] [:append y 1]`,
        '[:r y []] [:append x 1]',
        '[:r x [1]] [:r y [1]]',
      ].map((steps, process) => `{:process ${process} :type :ok :value [${steps}]}`);
      await open(history.join('\n'), { model: 'list-append', consistency: 'serializable' });
      const box = page.locator('.node', { hasText: 'line 1' }).locator('text');
      expect((await box.allTextContents()).slice(1)).toEqual([
        '… other steps',
        'read x = []',
        'append 1 to y',
      ]);
      expect(await texts('.rule')).toEqual([
        'violated: 2 of 3 transactions rule out serializability.',
      ]);
    });

    test('the operation that the sentence blames is the marked one', async () => {
      const operations = [
        ['write 1', 'write 1'],
        ['write 2', 'write 2'],
        ['read nil', 'read 2'],
        ['read nil', 'read 1'],
      ];
      const lines = operations.flatMap(([call, answer], i) => [
        `${i} :invoke :${call}`,
        `${i} :ok :${answer}`,
      ]);
      await open(lines.join('\n'), { model: 'register' });
      const [, sentence = ''] = await texts('.finding p');
      const listedClients = (await texts('.marked li')).map((text) => text.split(':')[0]);
      expect(sentence).toMatch(/^p3's read → 1/);
      expect(await texts('.culprit text')).toEqual(['read → 1']);
      expect(listedClients).toEqual(expect.arrayContaining(sentence.match(/\bp\d/g) ?? []));
    });

    test('shows the order of each key, with every point inside its operation', async () => {
      await open([...runStore(kvStore(2), { operations: 200, clients: 5 })].join(''), {
        model: 'kv',
      });
      await page.getByLabel('Key').selectOption({ index: 1 });
      const { boxes, points } = await page.evaluate(() => ({
        boxes: [...document.querySelectorAll<SVGRectElement>('.operation rect')].map((box) => {
          const { x, y, width, height } = box.getBBox();
          return { left: x, right: x + width, bottom: y + height };
        }),
        points: [...document.querySelectorAll('circle')].map(({ cx, cy }) => ({
          x: cx.baseVal.value,
          y: cy.baseVal.value,
        })),
      }));
      const isInside = ({ x, y }: { x: number; y: number }) =>
        boxes.some(({ left, right, bottom }) => bottom === y && left <= x && x <= right + 0.01);
      expect(boxes.length).toBeGreaterThan(50);
      expect(points.filter(isInside)).toHaveLength(boxes.length);
      expect(points).toEqual(points.toSorted((a, b) => a.x - b.x));
    });

    test('of a long history, shows the part with the violation', async () => {
      const wrongRead = ['invoke', 'ok'].map(
        (type) => `{:process 0 :type :${type} :f :get :key "0" :value "x"}`,
      );
      const events = [...runStore(kvStore(1), { operations: 3000, clients: 5 }), ...wrongRead];
      await open(events.join('\n'), { model: 'kv' });
      expect(await texts('.count')).toEqual(['1001 of 3001 operations, around the proof']);
      const box = await page.locator('.culprit').boundingBox();
      expect(box?.x).toSatisfy((x) => x > 0 && x < 800);
    });
  },
);
