/** Translates `crm resource ...`. */
import type { XmlElement } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import { Draft, cloneAround, isPromotable, metaIntent, temporaryStop } from "@quorate/operations";
import {
  type Call,
  type Meaning,
  type Subcommand,
  calls,
  ofAtMostOne,
  ofOne,
  onNode,
  readAttributeWords,
  refused,
  tool,
  withoutArguments,
} from "./subcommand.ts";

const SWITCHES = {
  start: ["target-role", "Started"],
  stop: ["target-role", "Stopped"],
  manage: ["is-managed", "true"],
  unmanage: ["is-managed", "false"],
} as const;

function switchCall(verb: keyof typeof SWITCHES, ids: readonly string[]): Call {
  const intent = metaIntent(ids.map(withoutInstance), SWITCHES[verb], "crmsh");
  return { words: ["resource", verb, ...ids], intent };
}

function ofAll(
  make: (ids: readonly string[]) => readonly Call[],
  usage = "RESOURCE|TAG ...",
): Subcommand {
  return {
    usage,
    make: (args) => (args.length === 0 ? null : calls(...make(args))),
  };
}

function roleCall(verb: "promote" | "demote", id: string): Call {
  const role = verb === "promote" ? "Promoted" : "Unpromoted";
  const resource = withoutInstance(id);
  // To any other resource both roles mean `Started`, so `demote` would start a stopped resource
  const check = (root: XmlElement): void => {
    const draft = new Draft(root);
    const found = draft.find(resource);
    if (found === undefined || isPromotable(draft, cloneAround(found) ?? found)) return;
    throw new CommandFailure(EXIT.usage, `${id} is not part of a promotable clone`);
  };
  const intent = metaIntent([resource], ["target-role", role], "crm_resource");
  return { words: ["resource", verb, id], intent, check };
}

/** An instance such as `db:1` stands for its primitive. */
function withoutInstance(id: string): string {
  return id.replace(/:\d+$/, "");
}

function maintenanceCall(resource: string, isOn: boolean): Call {
  const intent = metaIntent([resource], ["maintenance", String(isOn)], "crmsh");
  return { words: ["resource", "maintenance", resource, isOn ? "on" : "off"], intent };
}

function maintenance(isOn: boolean): Subcommand {
  return ofAtMostOne("[RESOURCE]", (resource) => {
    if (resource !== undefined) return maintenanceCall(resource, isOn);
    return ["property", "set", `maintenance-mode=${isOn}`];
  });
}

/** `crm maintenance`, for one resource or the whole cluster. */
export const MAINTENANCE_COMMANDS: Readonly<Record<string, Subcommand>> = {
  on: maintenance(true),
  off: maintenance(false),
  action: refused("unmanage the resource, and call its agent yourself"),
};

/**
 * Translates `RESOURCE [NODE] [LIFETIME] [force]`. The optional arguments may come in any order.
 */
function moving(flag: string): Subcommand {
  return {
    usage: "RESOURCE [NODE] [LIFETIME] [force]",
    make(args, flags) {
      const [resource, ...rest] = args;
      if (resource === undefined) return null;
      const isSpan = (word: string): boolean => /^P[T\d]/.test(word);
      const nodes = rest.filter((word) => !isSpan(word) && word !== "force");
      const span = rest.find(isSpan);
      if (nodes.length > 1 || rest.filter(isSpan).length > 1) return null;
      const where = onNode(nodes[0]);
      const lifetime = span === undefined ? [] : ["-u", span];
      const force = flags.force || rest.includes("force") ? ["--force"] : [];
      return calls(tool("crm_resource", flag, "-r", resource, ...where, ...lifetime, ...force));
    },
  };
}

/** Translates a subcommand that takes `[RESOURCE] [NODE]`. */
function withOptionalTarget(flag: string): Subcommand {
  return {
    usage: "[RESOURCE] [NODE]",
    make([resource, node, ...more]) {
      if (more.length > 0) return null;
      const what = resource === undefined ? [] : ["-r", resource];
      return calls(tool("crm_resource", flag, ...what, ...onNode(node)));
    },
  };
}

function attributes(kind: string | null): Subcommand {
  return {
    usage: "RESOURCE set NAME VALUE, or delete NAME, or show NAME",
    make([resource, ...rest]) {
      const given = readAttributeWords(rest);
      if (resource === undefined || given === null) return null;
      const { verb, name, value } = given;
      const flags = { set: ["-p", name, "-v", value], delete: ["-d", name], show: ["-g", name] };
      return calls(tool("crm_resource", "-r", resource, kind, ...flags[verb]));
    },
  };
}

function failCount([resource, verb, node, value, ...more]: readonly string[]): Meaning | null {
  if (resource === undefined || node === undefined || more.length > 0) return null;
  if ((verb === "set") !== (value !== undefined)) return null;
  const target = ["-r", resource, "-N", node];
  if (verb === "show") return calls(tool("crm_failcount", "-G", ...target));
  if (verb === "delete" || (verb === "set" && value === "0")) {
    return calls(tool("crm_failcount", "-D", ...target));
  }
  const instead = "fail counts are maintained by the cluster; they can only be shown or deleted";
  return verb === "set" ? { kind: "refused", instead } : null;
}

const LIST = ofAtMostOne("[RESOURCE]", (resource) =>
  resource === undefined ? tool("crm_resource", "-L") : tool("crm_resource", "-W", "-r", resource),
);

const CLEAR = ofOne("RESOURCE", (resource) => tool("crm_resource", "-U", "-r", resource));

export const RESOURCE_COMMANDS: Readonly<Record<string, Subcommand>> = {
  status: LIST,
  show: LIST,
  list: LIST,
  start: ofAll((ids) => [switchCall("start", ids)]),
  stop: ofAll((ids) => [switchCall("stop", ids)]),
  promote: ofAll((ids) => ids.map((id) => roleCall("promote", id)), "RESOURCE ..."),
  demote: ofAll((ids) => ids.map((id) => roleCall("demote", id)), "RESOURCE ..."),
  restart: ofAll((ids) => [
    {
      words: ["resource", "stop", ...ids],
      intent: temporaryStop(ids.map(withoutInstance), "crmsh"),
    },
    tool("crm_resource", "--wait"),
    { words: ["resource", "start", ...ids], endsRestart: true },
  ]),
  manage: ofAll((ids) => [switchCall("manage", ids)]),
  unmanage: ofAll((ids) => [switchCall("unmanage", ids)]),
  maintenance: {
    usage: "RESOURCE [on|off]",
    make: ([resource, state = "on", ...more]) =>
      resource === undefined || more.length > 0 || !["on", "off", "true", "false"].includes(state)
        ? null
        : calls(maintenanceCall(resource, /^(?:on|true)$/.test(state))),
  },
  move: moving("-M"),
  migrate: moving("-M"),
  ban: moving("-B"),
  clear: CLEAR,
  unmove: CLEAR,
  unmigrate: CLEAR,
  unban: CLEAR,
  cleanup: withOptionalTarget("-C"),
  refresh: withOptionalTarget("-R"),
  reprobe: ofAtMostOne("[NODE]", (node) => tool("crm_resource", "-R", ...onNode(node))),
  locate: ofOne("RESOURCE", (resource) => tool("crm_resource", "-W", "-r", resource)),
  operations: withOptionalTarget("-O"),
  constraints: ofOne("RESOURCE", (resource) => ["why", resource]),
  scores: withoutArguments(tool("crm_simulate", "-sL")),
  failcount: {
    usage: "RESOURCE show NODE, or delete NODE",
    make: failCount,
  },
  param: attributes(null),
  meta: attributes("-m"),
  utilization: attributes("-z"),
  trace: refused("agent tracing is not supported; agent output is in the executor's log"),
  untrace: refused("agent tracing is not supported; agent output is in the executor's log"),
  secret: refused("use `quorate secret set NAME`, and give the parameter the value secret:NAME"),
};
