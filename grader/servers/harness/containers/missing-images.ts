/** Asks the engine's own command for images, which works before Testcontainers is installed. */
import { runUtility } from '../machines/exec.ts';
import { containerCommands } from '../machines/registry.ts';
import { type ImageChoice, imageNameOf, MissingImageError } from './images.ts';

/** An error for each of these images that is not here. @throws {Error} if no engine answers */
export async function findMissingImages(
  choices: readonly ImageChoice[],
): Promise<MissingImageError[]> {
  const [engine] = containerCommands();
  if (engine === undefined) throw new Error('neither docker nor podman is on the PATH');
  const { error } = await runUtility(engine, ['version']);
  if (error) throw new Error(`Docker does not answer (${error.split('\n')[0]}): start it`);
  const missing: MissingImageError[] = [];
  for (const choice of choices) {
    const inspection = await runUtility(engine, ['image', 'inspect', imageNameOf(choice)]);
    if (inspection.error) missing.push(new MissingImageError(choice, engine));
  }
  return missing;
}
