/**
 * Splits of two nodes in which the configuration decides which node may fence (ADR 0029). n1 runs
 * the groups g0 and g2, and n2 runs g1, as far as they exist.
 */
import type { NodeName } from "@quorate/core";
import { RACE_DELAY_MS, TwoNodeMode } from "@quorate/policy-engine";
import { during, replace } from "../faults/patch-methods.ts";
import { FAILOVER_MS } from "../faults/two-node-script.ts";
import type { WorldOptions } from "../world.ts";
import { OPTIONS_SET } from "../world/cluster-cib.ts";
import type { Stage } from "./stage.ts";
import { isIn, start } from "./two-node-scenarios.ts";

export function splitWithModeOff(): void {
  const edit = (cib: string): string => withOption(cib, nvpair("two-node", "false"));
  expectNoPeerFailover(start({ twoNodes: false, edit }).stage);
}

export function splitFromWitness(): void {
  // If the mode were active, `start` would wait in vain for the phase `ready`
  const hideStatus = replace(TwoNodeMode, "status", () => () => null);
  during(hideStatus, () => {
    const { stage, n1 } = start({ witnesses: ["n2"] });
    expectNoPeerFailover(stage);
    stage.await(
      "n1 continues without its witness",
      FAILOVER_MS,
      () => n1.engine!.raftStatus.role !== "leader",
    );
  });
}

export function splitInMaintenance(): void {
  const { stage, n1 } = start();
  const xml = nvpair("maintenance-mode", "true");
  const operation = { kind: "create", section: "crm_config", xml, parentId: OPTIONS_SET } as const;
  stage.send(n1, (about) => ({ kind: "cib", by: "root", operation, ...about }));
  stage.run(500);
  expectNoPeerFailover(stage);
}

export function splitWithOnlyWatchdogs(): void {
  const { stage, n1 } = start({ watchdogs: true, fenceDevice: false });
  stage.run(FAILOVER_MS);
  stage.cutOff(n1);
  stage.run(RACE_DELAY_MS + FAILOVER_MS);
}

export function splitWithEqualStakes(): void {
  expectSurvivor("n1", { groups: 2 });
}

export function splitWithMoreOnSecondNode(): void {
  const edit = (cib: string): string => cib.replace('rsc="g2" node="n1"', 'rsc="g2" node="n2"');
  expectSurvivor("n2", { groups: 3, edit });
}

/** Both nodes run two resources, and one of those on n2 is promoted. */
export function splitWithPromotedInstance(): void {
  const primitive = (id: string): string =>
    `<primitive id="${id}" class="ocf" provider="quorate" type="Simulated"/>`;
  const meta = metaAttributes(nvpair("promotable", "true") + nvpair("clone-max", "1"));
  const resources = `${primitive("web")}<clone id="dbs">${meta}${primitive("db")}</clone>`;
  const constraints =
    '<rsc_location id="ban-web" rsc="web" node="n1" score="-INFINITY"/>' +
    '<rsc_location id="ban-dbs" rsc="dbs" node="n1" score="-INFINITY"/>' +
    '<rsc_location id="promote-dbs" rsc="dbs" role="Promoted" node="n2" score="100"/>';
  const edit = (cib: string): string =>
    cib.replace("</resources><constraints>", `${resources}$&${constraints}`);
  expectSurvivor("n2", { edit });
}

export function splitWithPriority(): void {
  const priority = metaAttributes(nvpair("priority", "10"));
  const delay = nvpair("priority-fencing-delay", "5s");
  const edit = (cib: string): string =>
    withOption(cib, delay).replace('<group id="g1">', `$&${priority}`);
  expectSurvivor("n2", { groups: 3, edit });
}

export function splitWithDeviceDelay(): void {
  const edit = (cib: string): string =>
    cib.replace('<nvpair id="pdu-hosts"', `${nvpair("pcmk_delay_base", "n2:3s")}$&`);
  expectSurvivor("n2", { edit });
}

function expectNoPeerFailover(stage: Stage): void {
  stage.cutOff(stage.node("n1"));
  const isFenced = (): boolean => stage.nodes.some(({ powered }) => !powered);
  stage.forbid("a node is fenced without quorum", RACE_DELAY_MS + FAILOVER_MS, isFenced);
}

function expectSurvivor(name: NodeName, options: Partial<WorldOptions>): void {
  const { stage } = start(options);
  const node = stage.node(name);
  stage.cutOff(node);
  stage.forbid(`${name} loses the race`, 2 * FAILOVER_MS, () => !node.powered);
  stage.await(`${name} does not continue alone`, FAILOVER_MS, isIn(node, "sole-voter"));
}

function withOption(cib: string, option: string): string {
  return cib.replace(`<cluster_property_set id="${OPTIONS_SET}">`, `$&${option}`);
}

function metaAttributes(nvpairs: string): string {
  return `<meta_attributes id="meta">${nvpairs}</meta_attributes>`;
}

function nvpair(name: string, value: string): string {
  return `<nvpair id="${name}" name="${name}" value="${value}"/>`;
}
