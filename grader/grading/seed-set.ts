/**
 * The hidden seeds of a course. The list is derived from a secret, so it need not be stored. Its
 * commitment (a hash) is published with the assignment, and the list itself after the deadline.
 * Students can then verify that all of them were graded on the same seeds.
 */
import { createHash, createHmac } from 'node:crypto';
import * as z from 'zod';
import { SEEDS_MAX } from './options.ts';

export const SEED_SET_NAME_LENGTH_MAX = 100;

const schema = z.strictObject({
  version: z.literal(1),
  name: z.string().min(1).max(SEED_SET_NAME_LENGTH_MAX),
  seeds: z.array(z.int().min(0).max(0x7fffffff)).min(1).max(SEEDS_MAX),
});

export type SeedSet = z.infer<typeof schema>;

/**
 * The same secret, name and count give the same seeds. A secret of fewer than 16 bytes can be
 * guessed.
 */
export function deriveSeedSet(secret: string, name: string, count: number): SeedSet {
  const seeds = new Set<number>();
  for (let i = 0; seeds.size < count; i++) {
    const mac = createHmac('sha256', secret).update(`faultlab seeds\0${name}\0${i}`).digest();
    seeds.add(mac.readUInt32BE(0) >>> 1);
  }
  return { version: 1, name, seeds: [...seeds] };
}

/** SHA-256 over name and seeds, 64 hex digits. */
export function commitmentOf({ version, name, seeds }: SeedSet): string {
  return createHash('sha256')
    .update(JSON.stringify([version, name, seeds]))
    .digest('hex');
}

/** @throws {Error} with a one-sentence message, if the text is not a seed set */
export function parseSeedSet(text: string): SeedSet {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new Error(`it is not JSON: ${(error as Error).message}`);
  }
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new Error(`at ${issue?.path.join('.') || 'the top'}: ${issue?.message}`);
}
