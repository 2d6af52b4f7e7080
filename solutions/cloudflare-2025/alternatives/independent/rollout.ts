/** Cleans each file where it is made, and tries it on three edges that are drawn anew each time. */
import { sleep } from 'faultlab/node';
import { FEATURES_MAX, type FeatureFile, type Fleet } from './contract.ts';

const CANARIES = 3;
const TRIAL_MS = 10_000;

export class Rollout {
  readonly #fleet: Fleet;
  #lastGood: FeatureFile | undefined;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
  }

  async publish({ version, features: rows }: FeatureFile): Promise<void> {
    const features = [...new Map(rows.map((row) => [row.name, row])).values()];
    const total = features.reduce((sum, { weight }) => sum + weight, 0);
    if (features.length > FEATURES_MAX || Math.abs(total - 100) > 1) return;
    const file = { version, features };
    const chosen =
      this.#lastGood === undefined || (await this.#passesCanary(file)) ? file : this.#lastGood;
    this.#lastGood = chosen;
    await Promise.allSettled(this.#fleet.edges.map((edge) => this.#fleet.send(edge, chosen)));
  }

  async #passesCanary(file: FeatureFile): Promise<boolean> {
    const untried = [...this.#fleet.edges];
    const totals = { passed: 0, blocked: 0 };
    const trial = async () => {
      const [edge = ''] = untried.splice(Math.floor(Math.random() * untried.length), 1);
      await this.#fleet.send(edge, file);
      await sleep(TRIAL_MS);
      const { passed, blocked } = await this.#fleet.health(edge);
      totals.passed += passed;
      totals.blocked += blocked;
    };
    await Promise.allSettled(Array.from({ length: CANARIES }, trial));
    return Math.abs(totals.blocked / (totals.passed + totals.blocked) - 0.5) < 0.3;
  }
}
