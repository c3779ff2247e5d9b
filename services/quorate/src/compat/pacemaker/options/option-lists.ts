/** Describes the options of the CIB for the shells, which check input against these lists. Pure. */
import {
  CLUSTER_OPTIONS,
  INFINITY_SCORE,
  META_ATTRIBUTES,
  NEWER_NAMES,
  OPTIONS_WITHOUT_EFFECT,
  type OptionTable,
  scoreText,
} from "@quorate/cib";
import { managerParameters } from "@quorate/fencing-gateway";
import type { Described, DescribedParameter } from "./metadata-xml.ts";
import {
  CLUSTER_DESCRIPTIONS,
  DEVICE_DESCRIPTIONS,
  META_DESCRIPTIONS,
} from "./option-descriptions.ts";

export type OptionListName = "cluster" | "primitive" | "fencing";

export const OPTION_LISTS: Readonly<Record<OptionListName, () => Described>> = {
  cluster: () => ({
    name: "cluster-options",
    about: "Options of the whole cluster",
    parameters: Object.entries(CLUSTER_OPTIONS).map(([name, option]) =>
      clusterOption(name, option),
    ),
  }),
  primitive: () => ({
    name: "primitive-meta",
    about: "Meta attributes of resources",
    parameters: Object.entries(META_ATTRIBUTES).map(([name, option]) => ({
      name,
      about: META_DESCRIPTIONS[name] ?? "",
      ...contentOf(option),
    })),
  }),
  fencing: () => ({
    name: "fence-attributes",
    about: "Parameters that every fence device accepts",
    parameters: managerParameters()
      .filter(({ name }) => name.startsWith("pcmk_"))
      .map(({ name }) => ({
        name,
        about: DEVICE_DESCRIPTIONS[name] ?? actionText(name),
        type: "string",
      })),
  }),
};

type Option = OptionTable[string];

const GENERATED: readonly string[] = [
  "cluster-infrastructure",
  "dc-version",
  "have-watchdog",
  "last-lrm-refresh",
];

function clusterOption(name: string, option: Option): DescribedParameter {
  const instead = OPTIONS_WITHOUT_EFFECT.get(name);
  const [older] = NEWER_NAMES.find(([, newer]) => newer === name) ?? [];
  const own = { name, ...contentOf(option), isGenerated: GENERATED.includes(name) };
  if (instead !== undefined) {
    const about = `Accepted, but has no effect in Quorate${instead === "" ? "" : `: ${instead}`}`;
    return { ...own, about, isAdvanced: true };
  }
  if (older !== undefined) return { ...own, about: `Another name of ${older}`, isAdvanced: true };
  return { ...own, about: CLUSTER_DESCRIPTIONS[name] ?? "" };
}

/** The type that the shells use to check a value of each kind. */
const TYPES: Readonly<Record<Extract<Option["kind"], string>, string>> = {
  text: "string",
  boolean: "boolean",
  "boolean-or-path": "string",
  time: "duration",
  timeout: "timeout",
  wait: "timeout",
  delay: "timeout",
  score: "score",
  threshold: "score",
  integer: "integer",
  number: "integer",
  positive: "nonnegative_integer",
  percentage: "percentage",
};

export function contentOf({
  kind,
  defaultValue,
}: Option): Pick<DescribedParameter, "type" | "choices" | "byDefault"> {
  const type = typeof kind === "string" ? TYPES[kind] : "select";
  const choices = typeof kind === "string" ? [] : kind;
  return { type, choices, byDefault: defaultValue === null ? null : valueText(type, defaultValue) };
}

function valueText(type: string, value: boolean | number | string): string {
  if (typeof value !== "number" || value === 0) return String(value);
  if (type === "duration" || type === "timeout") return `${value / 1_000}s`;
  if (type === "percentage") return `${value}%`;
  return Math.abs(value) === INFINITY_SCORE ? scoreText(value) : String(value);
}

/** Describes a parameter such as `pcmk_off_timeout`. */
function actionText(name: string): string {
  const [, action, what] = name.split("_");
  if (what === "action") return `The agent's action to run instead of ${action}`;
  if (what === "timeout") return `How long ${action} may take, instead of stonith-timeout`;
  return what === "retries" ? `How often ${action} is tried within its timeout` : "";
}
