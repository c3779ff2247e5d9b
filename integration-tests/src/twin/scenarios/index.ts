/** All scenarios that have a recording of Pacemaker. */
import type { Scenario } from "../scenario.ts";
import { CLUSTER_OPTIONS } from "./cluster-options.ts";
import { COLLECTIVE } from "./collective.ts";
import { FENCING } from "./fencing.ts";
import { NODES_AND_ALERTS } from "./nodes.ts";
import { OPERATIONS } from "./operations.ts";
import { randomScenario } from "./random.ts";
import { RESOURCES } from "./resources.ts";

const RANDOM_SEQUENCES = 30;

export const SCENARIOS: readonly Scenario[] = [
  ...OPERATIONS,
  ...RESOURCES,
  ...COLLECTIVE,
  ...NODES_AND_ALERTS,
  ...CLUSTER_OPTIONS,
  ...FENCING,
  ...Array.from({ length: RANDOM_SEQUENCES }, (_, at) => randomScenario(at + 1)),
];
