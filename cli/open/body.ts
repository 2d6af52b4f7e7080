/** Reads the body of a request to the local server. */
import type { Context } from 'hono';
import type { z } from 'zod';
import { UsageError } from '../terminal/errors.ts';

/** @throws {UsageError} if the body is not JSON of this shape */
export async function parseBody<Body>(c: Context, schema: z.ZodType<Body>): Promise<Body> {
  const { data, error } = schema.safeParse(await c.req.json().catch(() => undefined));
  if (error === undefined) return data;
  const [issue] = error.issues;
  const problem = `${issue?.path.join('.') || 'the request'} is not valid: ${issue?.message}`;
  throw new UsageError({ problem, advice: 'correct it, or reload the page' });
}
