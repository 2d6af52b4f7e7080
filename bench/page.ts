/**
 * Times the page of a run with 20,000 events in Chromium, from navigation to the end of the first
 * render, and compares it with a blank page. Target: interactive within 1 s.
 *
 * Run: npm run bench -- page
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { CHROMIUM, launch, NO_CHROMIUM } from '../grader/testing/chromium.ts';
import { TraceRecord } from '../grader/trace/trace.ts';
import { buildRunPage } from '../grader/viewer/run/page.ts';
import { median } from './parts/median.ts';

const EVENTS = 20_000;
const RUNS = 5;
const TARGET_MS = 1000;

/** Heartbeats of a leader of five, with their replies. */
function generateTrace(count: number): TraceRecord[] {
  const trace: TraceRecord[] = [];
  const method = 'appendEntries';
  for (let i = 0; trace.length < count; i++) {
    const isRequest = i % 2 === 0;
    const follower = `n${2 + ((i - (isRequest ? 0 : 1)) % 4)}`;
    const [from, to] = isRequest ? ['n1', follower] : [follower, 'n1'];
    const body = { term: 1, index: i };
    const kind = isRequest ? 'request' : 'reply';
    const wire = { kind, from, to, method, body, args: body, sizeBytes: 20 } as const;
    trace.push(new TraceRecord(i, from, { kind: 'send', message: i, method, wire }));
    trace.push(new TraceRecord(i + 0.5, to, { kind: 'deliver', message: i, method, wire }));
  }
  return trace;
}

/** The median of several page loads, each in a new profile. */
async function medianLoadMs(browser: Browser, folder: string, page: string): Promise<number> {
  const file = join(folder, 'page.html');
  writeFileSync(file, page);
  const samplesMs: number[] = [];
  for (let i = 0; i < RUNS; i++) {
    const context = await browser.newContext();
    const tab = await context.newPage();
    await tab.goto(`file://${file}`);
    await tab.waitForSelector('html[data-ready-ms]', { state: 'attached' });
    samplesMs.push(Number(await tab.getAttribute('html', 'data-ready-ms')));
    await context.close();
  }
  return median(samplesMs);
}

const BLANK_PAGE =
  '<!doctype html><script>document.documentElement.dataset.readyMs = performance.now()</script>';

async function main(): Promise<void> {
  const browser = await launch();
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-'));
  try {
    const result = {
      seed: 1,
      verdict: 'passed',
      traceHash: '0',
      virtualMs: 1,
      events: EVENTS,
    } as const;
    const page = await buildRunPage({
      replay: { result, trace: generateTrace(EVENTS), nodes: ['n1', 'n2', 'n3', 'n4', 'n5'] },
      title: 'a long run',
      lab: 'bench',
      scenario: 'X1',
      command: '',
    });
    const blankMs = await medianLoadMs(browser, folder, BLANK_PAGE);
    const fullMs = await medianLoadMs(browser, folder, page);
    console.log(`blank page          ${blankMs.toFixed(0)} ms`);
    console.log(
      `${EVENTS} events       ${fullMs.toFixed(0)} ms, ${(fullMs / blankMs).toFixed(1)} × a blank page   (bar ${TARGET_MS} ms)`,
    );
    console.log(`size of the page    ${(page.length / 1e6).toFixed(1)} MB`);
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

if (CHROMIUM === undefined) console.log(NO_CHROMIUM);
else await main();
