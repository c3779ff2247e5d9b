import { FEATURE_LEVEL } from "@quorate/core";
import { parseCib } from "@quorate/cib";
import { type Command, type NodeRecord, applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { DcFencing } from "../dc/fencing/dc-fencing.ts";
import type { StoredDistrust } from "../io/engine-io.ts";
import { disprovedDevices } from "../fence-state/disproved-devices.ts";
import type { TwoNodeContext } from "./context.ts";
import { DistrustedDevices } from "./distrusted-devices.ts";

const device = (id: string): string =>
  `<primitive id="${id}" class="stonith" type="fence_wti"><instance_attributes id="${id}-i">
     <nvpair id="${id}-h" name="pcmk_host_list" value="a b"/></instance_attributes></primitive>`;
const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
  <resources>${device("first")}${device("second")}</resources><constraints/></configuration>
  <status><node_state id="b" uname="b" in_ccm="true"/></status></cib>`;

/** Node a, which has seen the device `first` report the running boot b1 of its peer as off. */
function misled(condition: NodeRecord["condition"]) {
  const parsed = parseCib(CIB);
  if (!parsed.ok) expect.unreachable("the CIB is valid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  replica.featureLevel = FEATURE_LEVEL;
  const setNode = (node: string, change: Partial<NodeRecord>): void =>
    void replica.nodes.set(node, { ...replica.nodes.get(node)!, ...change });
  setNode("b", { condition, bootId: "b1" });
  const store = {
    distrusted: null as StoredDistrust | null,
    distrust: (distrusted: StoredDistrust) => void (store.distrusted = distrusted),
  };
  const context = { config: { node: "a", session: "s" }, replica, store };
  const devices = new DistrustedDevices(context as unknown as TwoNodeContext);
  devices.add("b1", ["first"]);
  const time = { nowMs: 0, wallMs: 1 };
  let index = 0;
  const apply = (command: Command): void =>
    expect(applyCommand(replica, ++index, command).error).toBeNull();
  const report = (): void => {
    time.nowMs += 60_000;
    for (const command of devices.unreported("b", time)) apply(command);
  };
  /** Returns the fence intent that a new DC on node a proposes. */
  const intent = (target = "b"): Extract<Command, { kind: "fenceStarted" }> => {
    const fencing = new DcFencing();
    const { bootId } = replica.nodes.get(target)!;
    fencing.request({ target, bootId, action: "off", actionId: 1, timeoutMs: 1, reason: "lost" });
    const distrusted = (node: string): readonly string[] => devices.ofNode(node);
    const members = ["a", "b"];
    const dc = { replica, authority: { term: 1, view: 1 }, node: "a", members, distrusted };
    const [effect] = fencing.advance(dc, time, index).effects;
    if (effect?.kind !== "propose" || effect.command.kind !== "fenceStarted")
      expect.unreachable("the DC proposes a fence intent");
    return effect.command;
  };
  const committed = (): string[] => [...disprovedDevices(replica, "b")];
  return { setNode, apply, report, intent, committed };
}

test.each(["member", "lost", "fencing"] as const)("is committed for a peer that is %s", (state) => {
  const { report, committed } = misled(state);
  report();
  expect(committed()).toEqual(["first"]);
});

test("the DC avoids the device before the distrust is committed", () => {
  expect(misled("member").intent().devices).toEqual(["second"]);
});

test("the DC still uses the device for the peer's next boot, and for its own node", () => {
  const { setNode, intent } = misled("lost");
  setNode("b", { bootId: "b2" });
  // Containers on one host share its boot id
  setNode("a", { bootId: "b1" });
  for (const target of ["a", "b"]) expect(intent(target).devices).toEqual(["first", "second"]);
});

test("the distrust outlasts a false report of a second device, which clears the attribute", () => {
  const { setNode, apply, report, intent, committed } = misled("member");
  report();
  const started = intent();
  apply(started);
  const result = { outcome: "succeeded", device: "second", detail: "" } as const;
  apply({ kind: "fenceEnded", atMs: 2, fenceId: started.fenceId, ...result });
  expect(committed()).toEqual([]);
  setNode("b", { condition: "lost" });
  expect(intent().devices).not.toContain("first");
  report();
  expect(committed()).toEqual(["first"]);
});
