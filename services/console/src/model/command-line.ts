/** The command line that has the same effect as an action. Secrets in it are masked. Pure. */
import type { Action } from "@quorate/client";
import { maskValue } from "@quorate/core";
import { type Changed, type ConstraintType, type Edit, type Values, editOf } from "./edits.ts";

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
    case "revert":
      return [
        "cib",
        kind,
        `${version?.adminEpoch}.${version?.epoch}`,
        ...(action.withAccess ? ["--access"] : []),
      ];
    case "intents":
      return editWords(editOf(action));
  }
}

function editWords(edit: Edit): readonly string[] {
  switch (edit.kind) {
    case "delete":
      return [edit.only ? "constraint" : "resource", "delete", ...edit.ids];
    case "add-operation":
      return ["resource", "op", "add", edit.resource, edit.name, ...pairWords(edit.options)];
    case "update-operation":
      return ["resource", "op", "update", edit.id, ...pairWords(edit.settings)];
    case "remove-operation":
      return ["resource", "op", "delete", edit.id];
    case "add-constraint":
      return ["constraint", edit.type, ...constraintWords(edit.type, edit.attributes)];
    case "update-constraint":
      return ["constraint", "update", edit.id, ...pairWords(edit.settings)];
  }
}

function constraintWords(type: ConstraintType, attributes: Values): readonly string[] {
  const { rsc = "", node, score = "", first = "", then = "", kind } = attributes;
  switch (type) {
    case "location":
      return score.startsWith("-")
        ? [rsc, "avoids", `${node}=${score.slice(1)}`]
        : [rsc, "prefers", `${node}=${score}`];
    case "colocation":
      return [rsc, "with", attributes["with-rsc"] ?? "", score];
    case "order":
      return [first, "then", then, ...(kind ? [`kind=${kind}`] : [])];
  }
}

function pairWords(values: Changed): readonly string[] {
  return Object.entries(values).map(([name, value]) => `${name}=${value ?? ""}`);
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
