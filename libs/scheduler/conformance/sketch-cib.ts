/** Builds small CIBs in the schema of Pacemaker 3, for tests of single scheduler rules. */
import { NOW } from "./generator-state.ts";

/** Options and attributes are written as `name=value`, separated by spaces. */
export interface Sketch {
  readonly options?: string;
  readonly resources: readonly string[];
  readonly constraints?: readonly string[];
  /**
   * The nodes, each with the latest operations there: `a` has started, `a:promote` was promoted,
   * and `a:stop=1` failed to stop with exit code 1. Other primitives were found stopped.
   */
  readonly nodes: Readonly<Record<string, string>>;
  /** Transient attributes, by node. */
  readonly attributes?: Readonly<Record<string, string>>;
  /** Replaces the attributes of an online node's `node_state`, by node. */
  readonly states?: Readonly<Record<string, string>>;
}

const AGENT = 'class="ocf" provider="pacemaker" type="Dummy"';
const ONLINE = 'in_ccm="true" crmd="online" join="member" expected="member"';
/** The digest of an empty parameter list. */
const DIGEST = "f2317cad3d54cec5d7d7aa7d0bf35cf8";

export function sketchCib(sketch: Sketch): string {
  const { options = "stonith-enabled=false", constraints = [], nodes } = sketch;
  const resources = sketch.resources.join("");
  const primitives = [...resources.matchAll(/<primitive id="([^"]+)"/g)].map(([, id = ""]) => id);
  const states = Object.entries(nodes).map(([node, operations]) => {
    const attributes = set("instance_attributes", `${node}-status`, sketch.attributes?.[node]);
    return `<node_state id="${node}" uname="${node}" ${sketch.states?.[node] ?? ONLINE}>
      <transient_attributes id="${node}">${attributes}</transient_attributes>
      <lrm id="${node}"><lrm_resources>${histories(node, operations, primitives)}</lrm_resources>
      </lrm></node_state>`;
  });
  const list = Object.keys(nodes).map((node) => `<node id="${node}" uname="${node}"/>`);
  return `<cib validate-with="pacemaker-4.0" crm_feature_set="3.20.0" admin_epoch="0" epoch="1"
    num_updates="0" have-quorum="1" execution-date="${NOW}"><configuration>
    <crm_config>${set("cluster_property_set", "options", options)}</crm_config>
    <nodes>${list.join("")}</nodes><resources>${resources}</resources>
    <constraints>${constraints.join("")}</constraints>
    </configuration><status>${states.join("")}</status></cib>`;
}

export function primitive(id: string, meta?: string, inner = ""): string {
  return `<primitive id="${id}" ${AGENT}>${metaOf(id, meta)}${inner}</primitive>`;
}

export function group(id: string, members: readonly string[], meta?: string): string {
  return `<group id="${id}">${metaOf(id, meta)}${members.join("")}</group>`;
}

export function clone(id: string, member: string, meta?: string): string {
  return `<clone id="${id}">${metaOf(id, meta)}${member}</clone>`;
}

export function location(resource: string, node: string, score: number | string): string {
  return `<rsc_location id="${resource}-on-${node}" rsc="${resource}" node="${node}"
    score="${score}"/>`;
}

/** Each side is a resource id, optionally with a role: `db:Promoted`. */
export function colocation(dependent: string, primary: string, score: number | string): string {
  const side = (name: string, [id, role]: readonly string[]): string =>
    `${name}="${id ?? ""}"${role === undefined ? "" : ` ${name}-role="${role}"`}`;
  const id = `${dependent}-with-${primary}`.replaceAll(":", "-");
  return `<rsc_colocation id="${id}" score="${score}" ${side("rsc", dependent.split(":"))}
    ${side("with-rsc", primary.split(":"))}/>`;
}

export function order(first: string, next: string): string {
  return `<rsc_order id="${first}-then-${next}" first="${first}" then="${next}"/>`;
}

function metaOf(id: string, values: string | undefined): string {
  return set("meta_attributes", `${id}-meta`, values);
}

function set(element: string, id: string, values = ""): string {
  const pairs = words(values)
    .map((pair) => pair.split("="))
    .map(([name, value], at) => `<nvpair id="${id}-${at}" name="${name}" value="${value}"/>`);
  return pairs.length === 0 ? "" : `<${element} id="${id}">${pairs.join("")}</${element}>`;
}

function histories(node: string, operations: string, primitives: readonly string[]): string {
  const listed = words(operations).map((word) => word.split(/[:=]/));
  return primitives
    .map((id) => {
      const own = listed.filter(([name]) => name === id);
      const entries = (own.length > 0 ? own : [[id, "monitor", "7"]]).map(
        ([, task = "start", rc = "0"], at) =>
          `<lrm_rsc_op id="${id}_${task}_0" operation_key="${id}_${task}_0" operation="${task}"
            interval="0" call-id="${at + 1}" rc-code="${rc}" op-status="0" on_node="${node}"
            transition-key="1:1:${task === "monitor" ? 7 : 0}:${"x".repeat(36)}"
            last-rc-change="${NOW - 1000}" crm_feature_set="3.20.0" op-digest="${DIGEST}"/>`,
      );
      return `<lrm_resource id="${id}" ${AGENT}>${entries.join("")}</lrm_resource>`;
    })
    .join("");
}

function words(text: string): string[] {
  return text.split(" ").filter((word) => word !== "");
}
