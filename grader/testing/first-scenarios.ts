/** The sample of a lab's scenarios for checks that have no time for all of them. */

export const firstScenarioOfEachPart = <Scenario>(
  parts: readonly { readonly scenarios: readonly Scenario[] }[],
): Scenario[] => parts.flatMap(({ scenarios }) => scenarios.slice(0, 1));
