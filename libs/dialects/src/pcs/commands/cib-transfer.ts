/** `pcs cluster cib` and `cib-push`. */
import {
  type CibSection,
  type XmlElement,
  child,
  keepProperties,
  parseCib,
  parseXml,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { refuse } from "@quorate/operations";
import { type Call, type Commands, type Plan, finalCheck } from "../call.ts";
import { isPair, oneOf, readKnownPairs, refuseEmpty } from "../words.ts";

const SCOPES: readonly CibSection[] = [
  "acls",
  "alerts",
  "configuration",
  "constraints",
  "crm_config",
  "fencing-topology",
  "nodes",
  "op_defaults",
  "resources",
  "rsc_defaults",
  "tags",
];

export const CIB_COMMANDS: Commands = {
  "cluster cib": {
    usage: "[FILE] [scope=SCOPE | --config]",
    count: [0, 2],
    run(call) {
      const { file = "-", scope = "all" } = readArguments(call, ["scope"]);
      if (scope !== "all" && sectionOf(call.root, scope) === null)
        refuse("notFound", `the CIB has no section ${scope}`);
      return { kind: "save", section: scope, file };
    },
  },
  "cluster cib-push": {
    usage: "FILE [diff-against=ORIGINAL | scope=SCOPE | --config] [--wait[=N]]",
    count: [1, 2],
    run: push,
  },
};

interface Arguments {
  readonly file: string | undefined;
  readonly scope: CibSection | undefined;
  readonly original: string | undefined;
}

function readArguments(call: Call, names: readonly string[]): Arguments {
  const [file, extra] = call.words.filter((word) => !isPair(word));
  const options = readKnownPairs(call.words.filter(isPair), names);
  refuseEmpty(options);
  if (extra !== undefined || options.size + Number(call.has("--config")) > 1) call.usage();
  const named = call.has("--config") ? "configuration" : options.get("scope");
  const scope = named === undefined ? undefined : (oneOf("a scope", named, SCOPES) as CibSection);
  return { file, scope, original: options.get("diff-against") };
}

function push(call: Call): Plan {
  const { draft, world } = call;
  const { file = call.usage(), scope, original } = readArguments(call, ["scope", "diff-against"]);
  if (original !== undefined) {
    const from = readSection(call, original, "configuration");
    const to = readSection(call, file, "configuration");
    const patched = world.patch(sectionOf(call.root, "configuration")!, { from, to });
    if (!patched.ok) refuse("invalid", `the difference no longer fits: ${patched.error.message}`);
    draft.configuration.replaceChildren(patched.value.children);
    return call.edit();
  }
  if (scope !== undefined) {
    const target = scope === "configuration" ? draft.configuration : draft.section(scope);
    target.replaceChildren(readSection(call, file, scope).children);
    const kept = keepProperties(call.root, draft.toRoot());
    draft.section("crm_config").replaceChildren(sectionOf(kept.root, "crm_config")?.children ?? []);
    call.warnings.push(...kept.warnings);
    return call.edit();
  }
  const args = ["cib", "replace", file];
  if (!call.has("--wait") || !world.isLive) return { kind: "run", args };
  return { kind: "run", args, next: finalCheck(() => {}) };
}

/** The file holds either a whole CIB or only the section. */
function readSection({ world }: Call, file: string, scope: CibSection): XmlElement {
  const invalid = (issues: readonly Issue[]): never => {
    const first = issues.find(({ severity }) => severity === "error");
    return refuse("invalid", `${file}:${first?.place?.line ?? 1}: ${first?.message}`);
  };
  const text = world.fileText(file);
  const parsed = parseXml(text);
  if (!parsed.ok) return invalid(parsed.error);
  if (parsed.value.name === scope) return parsed.value;
  const loaded = parseCib(text);
  if (!loaded.ok) return invalid(loaded.error.issues);
  // Loading adds missing sections, and an empty one would erase the cluster's
  if (sectionOf(parsed.value, scope) === null)
    refuse("notFound", `${file} has no section ${scope}`);
  return sectionOf(loaded.value.cib.root, scope)!;
}

function sectionOf(root: XmlElement, scope: CibSection): XmlElement | null {
  const configuration = child(root, "configuration");
  return scope === "configuration" ? configuration : configuration && child(configuration, scope);
}
