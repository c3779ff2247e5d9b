/** Statements and commands that many scenarios use. */
import { TEST_ADDRESS } from "../../systemd/machines/network.ts";
import { type Node, type Step, command } from "../scenario.ts";

interface Primitive {
  readonly agent?: string;
  readonly params?: string;
  readonly meta?: string;
  /** Further options of the monitor, which runs every second. */
  readonly monitor?: string;
  /** Further operations, or anything else that may end the statement. */
  readonly more?: string;
}

export function primitive(id: string, options: Primitive = {}): string {
  const { agent = "ocf:twin:recorder", params, meta, monitor = "", more = "" } = options;
  const sets = [params && `params ${params}`, meta && `meta ${meta}`].filter(Boolean).join(" ");
  return `primitive ${id} ${agent} ${sets} op monitor interval=1s ${monitor} ${more}`;
}

/** Prefers node1, and then node2. */
export function preference(id: string): string {
  return `location ${id}-first ${id} 30: node1\nlocation ${id}-second ${id} 20: node2`;
}

/** A primitive whose place does not depend on other resources. */
export function placed(id: string, options: Primitive = {}): string {
  return `${primitive(id, options)}\n${preference(id)}`;
}

/** The clone `ID-clone`, which is promoted on node1, and otherwise on node2. */
export function promotable(id: string, meta = "", promotedMonitor = ""): string {
  const params = "scores=node1:30,node2:20,node3:10";
  const more = `op monitor interval=1100ms role=Promoted ${promotedMonitor}`;
  const inner = primitive(id, { params, monitor: "role=Unpromoted", more });
  return `${inner}\nclone ${id}-clone ${id} meta promotable=true ${meta}`;
}

/** A fence device, which runs on node3. */
export function device(id: string, params = "", { agent = "fence_twin", meta = "" } = {}): string {
  const sets = `params device=${id} ip=${TEST_ADDRESS} ${params} ${meta && `meta ${meta}`}`;
  return `primitive ${id} stonith:${agent} ${sets}\nlocation ${id}-place ${id} 100: node3`;
}

export function setMeta(id: string, name: string, value: string): Step {
  return command(`crm_resource -r ${id} --meta --set-parameter ${name} -v ${value}`);
}

export function setParameter(id: string, name: string, value: string): Step {
  return command(`crm_resource -r ${id} --set-parameter ${name} -v ${value}`);
}

export function cleanup(id: string): Step {
  return command(`crm_resource -r ${id} --cleanup`);
}

export function refresh(id: string): Step {
  return command(`crm_resource -r ${id} --refresh`);
}

export function setNodeAttribute(node: Node, name: string, value: string): Step {
  return command(`crm_attribute --node ${node} --name ${name} --update ${value}`);
}

export function standby(node: Node, value = "on"): Step {
  return setNodeAttribute(node, "standby", value);
}

export function setTransient(node: Node, name: string, value: string, flags = ""): Step {
  return command(`attrd_updater --name '${name}' --update ${value} ${flags}`, node);
}
