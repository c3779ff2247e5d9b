/** The command line that has the same effect as an action. Secrets in it are masked. Pure. */
import type { Action } from "@quorate/client";
import { maskValue } from "@quorate/core";

const HOUR_MS = 3_600_000;

/** `privateNames` are the parameters that the resource's agent marks as private. */
export function commandLine(action: Action, privateNames: readonly string[] = []): string {
  return shellLine(["quorate", ...wordsOf(action, privateNames)]);
}

/** Quotes the words for a POSIX shell. */
export function shellLine(words: readonly string[]): string {
  return words
    .map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(" ");
}

function wordsOf(action: Action, privateNames: readonly string[]): readonly string[] {
  const { kind, node = "", resource = "", agent = "", group, version } = action;
  const seconds = Math.ceil((action.lifetimeMs ?? HOUR_MS) / 1_000);
  const duration = seconds % 3_600 === 0 ? `PT${seconds / 3_600}H` : `PT${seconds}S`;
  const lifetime = seconds === 0 ? [] : ["--lifetime", duration];
  switch (kind) {
    case "standby":
    case "online":
      return ["node", kind, node];
    case "confirm-fence":
      return ["fence", "confirm", node, "--yes-i-have-checked-that-it-is-off"];
    case "maintenance-on":
    case "maintenance-off":
      return maintenanceWords(action);
    case "enable":
    case "disable":
    case "clear":
      return ["resource", kind, resource];
    case "cleanup":
      return ["resource", kind, resource, ...(node ? ["--node", node] : [])];
    case "move":
      return [
        "resource",
        kind,
        resource,
        ...(node ? [node] : []),
        ...(seconds === 0 ? ["--keep"] : ["--no-wait", ...lifetime]),
      ];
    case "ban":
      return ["resource", kind, resource, node, ...lifetime];
    case "create": {
      const placement = group ? ["--group", group] : [];
      return ["resource", kind, resource, agent, ...settings(action, privateNames), ...placement];
    }
    case "update":
      return ["resource", kind, resource, ...settings(action, privateNames)];
    case "intents":
      return [];
    case "revert":
      return ["cib", kind, `${version?.adminEpoch}.${version?.epoch}`];
  }
}

function maintenanceWords({ kind, node, resource }: Action): readonly string[] {
  const isOn = kind === "maintenance-on";
  if (node) return ["node", "maintenance", node, ...(isOn ? [] : ["--off"])];
  if (resource) return ["resource", "set-meta", resource, "maintenance", String(isOn)];
  return ["property", "set", `maintenance-mode=${isOn}`];
}

function settings({ parameters, meta }: Action, privateNames: readonly string[]): string[] {
  const pairs = (values: Action["meta"] = {}): string[] =>
    Object.entries(values).map(([name, value]) => {
      const context = { isPrivate: privateNames.includes(name) };
      return `${name}=${value === "" ? "" : maskValue(name, value, context).text}`;
    });
  return [...pairs(parameters), ...(pairs(meta).length === 0 ? [] : ["meta", ...pairs(meta)])];
}
