/** Bad and unusual feature files, as transforms of the correct features. */
import type { Feature } from '../contract.ts';

export type FeatureTransform = (features: readonly Feature[]) => readonly Feature[];

const scaleWeights = (features: readonly Feature[], factor: number) =>
  features.map(({ name, weight }) => ({ name, weight: factor * weight }));

const withWeight =
  (index: number, weight: number): FeatureTransform =>
  (features) =>
    features.with(index, { name: features.at(index)?.name ?? '', weight });

/**
 * Pads a file to `count` features with rare ones that match no visitor. Their weights add up to
 * `weight`, out of a total of 100.
 */
export const withRareFeatures =
  (count: number, weight: number): FeatureTransform =>
  (features) => {
    const length = count - features.length;
    const rareFeatures = Array.from({ length }, (_, i) => ({
      name: `rare-${i + 1}`,
      weight: weight / length,
    }));
    // The rare ones come first, so that a file which is cut short loses those that matter.
    return [...rareFeatures, ...scaleWeights(features, 1 - weight / 100)];
  };

/**
 * The bad files, by what is wrong with them. Each is obviously invalid, or makes an edge block
 * nearly everybody or nobody: a subtler one would not show in the health of a few edges.
 */
export const BAD_FILES = {
  'no features': () => [],
  'only three features': (features) => features.slice(0, 3),
  'a hundred different features': withRareFeatures(100, 88),
  'features of another product': (features) =>
    features.map(({ name, weight }) => ({ name: `other-${name}`, weight })),
  'a weight of a million': withWeight(0, 1_000_000),
  'a last weight of a thousand': withWeight(-1, 1000),
  'a weight of minus a million': withWeight(5, -1_000_000),
  'weights that are all 0': (features) => scaleWeights(features, 0),
  'weights that are three times too large': (features) => scaleWeights(features, 3),
} satisfies Record<string, FeatureTransform>;

export type BadFile = keyof typeof BAD_FILES;
