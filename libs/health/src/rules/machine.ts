/** Is this machine set up so that the cluster alone controls its resources? */
import type { AgentNote, NodeName } from "@quorate/core";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";
import type { PacemakerFault } from "../preflight/check-pacemaker.ts";
import type { BusFacts } from "./bus.ts";
import type { StorageFacts } from "./storage.ts";

/** The facts about a node's own machine. A fact that is absent is not judged. */
export interface MachineFacts extends StorageFacts, BusFacts {
  readonly agentNotes?: readonly AgentNote[];
  /** The services that cannot use quorate.yaml. */
  readonly configErrors?: readonly {
    readonly service: string;
    readonly problems: readonly string[];
  }[];
  /** The executor's findings about units that systemd restarts by itself. */
  readonly unitProblems?: readonly string[];
  readonly pacemaker?: PacemakerFault | null;
  /** The configured control address, if it was refused as unsafe. */
  readonly closedAddress?: string | null;
}

export function* machineFindings(node: NodeName, facts: MachineFacts): Iterable<Finding> {
  const { configErrors = [], unitProblems: [cause] = [], pacemaker, closedAddress } = facts;
  if (configErrors.length > 0) {
    const [first = "", ...more] = new Set(configErrors.flatMap(({ problems }) => problems));
    const error = more.length === 0 ? first : `${first} (and ${more.length} more)`;
    const services = configErrors.map(({ service }) => service).join(", ");
    yield finding("config", { node, services, error });
  }
  if (cause !== undefined) yield finding("unit-restart", { node, cause });
  if (pacemaker) {
    const name = pacemaker.level === "error" ? "pacemaker/running" : "pacemaker/enabled";
    yield finding(name, { node, cause: pacemaker.text });
  }
  if (closedAddress) yield finding("control-address", { node, address: closedAddress });
}
