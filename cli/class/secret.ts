/** Reads the secret from which a course derives its hidden seeds, exams and questions. */
import { readFileSync } from 'node:fs';
import { UsageError } from '../terminal/errors.ts';

const SECRET_BYTES_MIN = 16;

/** @throws {UsageError} if the file cannot be read, or the secret could be guessed */
export function readSecret(file: string): string {
  // Any bytes will do, and reading them in another way would change the seeds.
  const secret = readOrThrowUsageError(file).toString().trim();
  if (Buffer.byteLength(secret) >= SECRET_BYTES_MIN) return secret;
  throw new UsageError({
    problem: `the secret in ${JSON.stringify(file)} has ${Buffer.byteLength(secret)} bytes, and can be guessed`,
    advice: `give at least ${SECRET_BYTES_MIN}: openssl rand -hex 32`,
  });
}

export function readOrThrowUsageError(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    const problem = `${JSON.stringify(file)} cannot be read: ${(error as Error).message}`;
    throw new UsageError({ problem, advice: 'give a file that can be read' });
  }
}
