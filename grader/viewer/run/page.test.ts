import { expect, test } from 'vitest';
import { sampleDiagram, samplePage } from '../../testing/page.ts';
import { embeddedDataOf } from '../shared/build-page.ts';
import { runPageData } from './convert.ts';
import { buildRunPage } from './page.ts';

const options = samplePage();
const data = runPageData(options);

test('the page holds the run as data, and nothing of it as markup', async () => {
  const page = await buildRunPage(options);
  expect(embeddedDataOf(page)).toEqual(data);
  expect(data.events).toHaveLength(options.replay.trace.length + 1);
  expect(data.finding?.evidence).toContain('</script>');
  expect(page).not.toContain('alert(1)');
  expect(page).not.toMatch(/https?:\/\/(?!www\.w3\.org)/);
  expect(page.length).toBeLessThan(70_000);
});

test('a state diagram has a frame for each change, and is dropped if it throws', () => {
  const { frames: page, events } = runPageData({ ...options, stateDiagram: sampleDiagram() });
  expect(page?.frames.map(({ event }) => events[event]?.kind)).toEqual([
    'boot',
    'boot',
    'boot',
    'crash',
    'restart',
  ]);
  // n1 is up again in the last frame, so that row is stored once.
  expect(page?.rows).toHaveLength(4);
  const stateDiagram = { ...sampleDiagram(), draw: () => JSON.parse('') };
  expect(runPageData({ ...options, stateDiagram }).frames).toBeUndefined();
});

test('a node that never boots, and is sent nothing, has no lane', () => {
  expect(data.nodes).toEqual(['n1', 'n2', 'c1']);
});

test('the violation is pinned where the history went wrong, not where it was judged', () => {
  const { events, initialEvent } = data;
  expect(events[initialEvent]).toMatchObject({ kind: 'fail', atMs: 221 });
  expect(events[initialEvent - 1]).toMatchObject({ kind: 'return', resultText: '""' });
  expect(events[initialEvent + 1]?.kind).toBe('note');
});

test('the story and the illegal core know their events', () => {
  const { finding, events } = data;
  expect(finding?.story.map(({ event }) => events[event ?? -1]?.text)).toEqual([
    'is leader in term 2',
    'crashes',
  ]);
  expect(finding?.counterexample.map(({ call = -1 }) => events[call]?.text)).toEqual([
    'put("x", "1")',
    'get("x")',
  ]);
});

test('the body of a message is stored only once', () => {
  const textsOf = (messageId: number) =>
    data.events.filter((event) => event.messageId === messageId).map(({ text }) => text);
  expect(textsOf(2)).toEqual(['null', '', '']);
  expect(textsOf(4)).toEqual(['{}', '']);
});
