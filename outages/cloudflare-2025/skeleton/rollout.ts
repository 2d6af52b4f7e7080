/**
 * How a new feature file gets to the edges: as it was on 18 November 2025. You repair it in part F.
 * Part R always runs on this version.
 */
import { RpcError } from 'faultlab/node';
import type { FeatureFile, Fleet } from './contract.ts';

export class Rollout {
  readonly #fleet: Fleet;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
  }

  /** Called with each new file, every twenty seconds, even during the previous rollout. */
  async publish(file: FeatureFile): Promise<void> {
    // Bots change quickly, so every edge gets the new features at once.
    await Promise.all(this.#fleet.edges.map((edge) => this.#send(edge, file)));
  }

  async #send(edge: string, file: FeatureFile): Promise<void> {
    try {
      await this.#fleet.send(edge, file);
    } catch (error) {
      // An edge that does not answer gets the next file.
      if (!(error instanceof RpcError)) throw error;
    }
  }
}
