/**
 * The HTTP routes that implement `AppBackend`. Each validates its input, and runs the same code as
 * the CLI.
 */

import { setTimeout } from 'node:timers/promises';
import { type Context, Hono } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { stream } from 'hono/streaming';
import * as z from 'zod';
import type { TestMessage } from '../../grader/app/protocol.ts';
import { CHANGED_ELSEWHERE, NOTE_FILE, saveEdit } from '../../grader/notes/files.ts';
import { listNotes } from '../../grader/notes/list.ts';
import { isUserError, UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { defaultLanguageOf } from '../workspace/language.ts';
import { noteFilesOf } from '../workspace/note-files.ts';
import { readWork } from '../workspace/progress.ts';
import { watchSaves } from '../workspace/saves.ts';
import { findLab } from '../workspace/select.ts';
import { setUpLab } from '../workspace/set-up-lab.ts';
import { parseBody } from './body.ts';
import { fetchLiveClusters } from './clusters.ts';
import { followTrack, markHintRead } from './progress.ts';
import { QuizService } from './questions.ts';
import { replayInWorker } from './replays.ts';
import { addSteeringRoutes } from './steering.ts';
import { readSourceHashes, sourceFoldersOf, testSubmission } from './test-submission.ts';

const BODY_BYTES_MAX = 1_000_000;
/** How long a page waits for a save in one request. It looks at the answers in between. */
const SAVE_WAIT_MS = 500;

const nameSchema = z.string().max(200);
const trackSchema = z.object({ name: nameSchema.optional() });
const testSchema = z.object({ only: z.array(nameSchema).optional() });
const saveSchema = z.object({ code: nameSchema });
const hintSchema = z.object({ key: nameSchema, stage: z.int().min(1) });
const runSchema = z.object({ scenario: nameSchema, seed: z.int().min(0), isShrunk: z.boolean() });
const attemptSchema = z.object({ id: nameSchema, fingerprint: nameSchema, answer: nameSchema });
const bugSchema = z.object({ scenario: nameSchema.optional() });
const noteFileSchema = z.object({ path: nameSchema.regex(NOTE_FILE) });
const noteSchema = z.object({
  path: nameSchema.regex(NOTE_FILE).regex(/\.md$/i),
  text: z.string(),
  previous: z.string().optional(),
});

export function createApi(ui: Ui, root: string): Hono {
  const api = new Hono();
  const quizzes = new QuizService(root);
  const labOf = (c: Context) => findLab(c.req.param('lab') ?? '').load();
  api.use(bodyLimit({ maxSize: BODY_BYTES_MAX, onError: rejectLargeBody }));
  api.onError((error, c) => c.text(describeError(ui, error), isUserError(error) ? 400 : 500));

  api.get('/command', (c) => c.json(ui.command));
  api.get('/progress', async (c) => c.json(await readWork(root)));
  api.get('/clusters', async (c) => c.json(await fetchLiveClusters(root)));
  api.post('/track', async (c) => {
    followTrack(root, (await parseBody(c, trackSchema)).name);
    return c.json(null);
  });
  api.get('/labs/:lab/sources', async (c) => c.json(readSourceHashes(root, await labOf(c))));
  api.post('/labs/:lab/save', async (c) => {
    const [lab, { code }] = [await labOf(c), await parseBody(c, saveSchema)];
    const { promise, resolve } = Promise.withResolvers<void>();
    const folders = sourceFoldersOf(root, lab);
    const stopWatching = watchSaves(lab, folders, { knownHash: code, onSave: resolve });
    await Promise.race([promise, setTimeout(SAVE_WAIT_MS)]).finally(stopWatching);
    return c.json(null);
  });
  api.post('/labs/:lab/start', async (c) => {
    const lab = await labOf(c);
    setUpLab(root, lab, await defaultLanguageOf(root, lab));
    return c.json(null);
  });
  api.post('/labs/:lab/hints', async (c) => {
    markHintRead(root, await labOf(c), await parseBody(c, hintSchema));
    return c.json(null);
  });
  api.post('/labs/:lab/replay', async (c) => {
    const [{ slug }, run] = [await labOf(c), await parseBody(c, runSchema)];
    const job = { type: 'page', lab: slug, run, command: ui.command } as const;
    return c.json(await replayInWorker(job, c.req.raw.signal));
  });
  api.post('/labs/:lab/leads', async (c) => {
    const [{ slug }, run] = [await labOf(c), await parseBody(c, runSchema)];
    return c.json(await replayInWorker({ type: 'leads', lab: slug, run }, c.req.raw.signal));
  });
  api.post('/labs/:lab/questions', async (c) =>
    c.json(await quizzes.generate(await labOf(c), c.req.raw.signal)),
  );
  api.post('/labs/:lab/answers', async (c) =>
    c.json(quizzes.submitAnswer(await labOf(c), await parseBody(c, attemptSchema))),
  );

  const noteFiles = noteFilesOf(root);
  api.get('/labs/:lab/notes', async (c) => c.json(listNotes(noteFiles, (await labOf(c)).slug)));
  api.post('/labs/:lab/notes', async (c) => {
    const [{ slug }, { scenario }] = [await labOf(c), await parseBody(c, bugSchema)];
    const result = await replayInWorker({ type: 'note', lab: slug, scenario }, c.req.raw.signal);
    return c.json(result.kind === 'built' ? result.value : null);
  });
  api.post('/notes/read', async (c) =>
    c.json(noteFiles.read((await parseBody(c, noteFileSchema)).path) ?? null),
  );
  api.post('/notes/write', async (c) => {
    const { path, text, previous } = await parseBody(c, noteSchema);
    if (!saveEdit(noteFiles, path, text, previous)) throw new UsageError(CHANGED_ELSEWHERE);
    return c.json(null);
  });

  addSteeringRoutes(api, root);

  api.post('/labs/:lab/test', async (c) => {
    const [lab, { only }] = [await labOf(c), await parseBody(c, testSchema)];
    const { signal } = c.req.raw;
    c.header('Content-Type', 'application/x-ndjson');
    return stream(c, async (output) => {
      const send = (message: TestMessage) => output.writeln(JSON.stringify(message));
      try {
        const outcome = await testSubmission(root, lab, {
          only,
          signal,
          onProgress: (progress) => send({ type: 'progress', progress }),
        });
        await send({ type: 'outcome', outcome });
      } catch (error) {
        if (!signal.aborted) await send({ type: 'error', text: describeError(ui, error) });
      }
    });
  });

  return api;
}

function rejectLargeBody(): never {
  throw new UsageError({
    problem: `the request has more than ${BODY_BYTES_MAX} bytes`,
    advice: 'send less',
  });
}

/** Logs an internal error to the terminal with its stack trace. The server keeps running. */
function describeError(ui: Ui, error: unknown): string {
  if (isUserError(error)) return error.message;
  ui.err(`lab: ${error instanceof Error ? error.stack : error}`);
  return `The grader or the machine is at fault: ${error}. The terminal has the details.`;
}
