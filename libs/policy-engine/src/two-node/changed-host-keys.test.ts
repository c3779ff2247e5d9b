/** Tests how the DC, and one of two nodes, use a device whose SSH host key has changed. */
import { parseCib } from "@quorate/cib";
import { FEATURE_LEVEL } from "@quorate/core";
import {
  DEVICE_CHECK_ATTRIBUTE,
  HOST_KEYS_DOCUMENT,
  formatDeviceCheck,
} from "@quorate/fencing-gateway";
import { type Replica, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { canFence } from "../dc/fencing/can-fence.ts";
import { DcFencing } from "../dc/fencing/dc-fencing.ts";
import type { Suspect } from "../liveness/liveness.ts";
import { DeviceWatch } from "./device-watch.ts";
import { peerFencePlan } from "./peer-fencing.ts";

const [OLD, NEW] = ["o", "n"].map((letter) => `SHA256:${letter.repeat(43)}`);
const AUTHORITY = { term: 1, view: 1 };

/** The strips x, y and z can fence b, which has failed its last check. */
function cluster(levels: readonly string[], changed: readonly string[]): Replica {
  const devices = ["x", "y", "z"].map(
    (id) => `<primitive id="${id}" class="stonith" type="apc-pdu-ssh">
      <instance_attributes id="${id}-i"><nvpair id="${id}-a" name="ip" value="${id}"/>
      <nvpair id="${id}-m" name="pcmk_host_map" value="b:2"/></instance_attributes></primitive>`,
  );
  const topology = levels.map(
    (ids, at) => `<fencing-level id="f${at}" target="b" index="${at + 1}" devices="${ids}"/>`,
  );
  const check = formatDeviceCheck({ provenAtMs: null, failedSinceMs: 1_000, detail: "" });
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes>
    <resources>${devices.join("")}</resources><constraints/>
    <fencing-topology>${topology.join("")}</fencing-topology></configuration>
    <status><node_state id="b" uname="b"><transient_attributes id="b"><instance_attributes id="s">
    <nvpair id="s1" name="${DEVICE_CHECK_ATTRIBUTE}" value="${check}"/>
    </instance_attributes></transient_attributes></node_state></status></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const replica = createReplica(["a", "b"], parsed.value.cib);
  replica.featureLevel = FEATURE_LEVEL;
  replica.nodes.set("b", { ...replica.nodes.get("b")!, condition: "lost", bootId: "b1" });
  const text = changed.map((id) => `${id}:22 ${OLD} ${NEW} 2\n`).join("");
  replica.documents.set(HOST_KEYS_DOCUMENT, { version: 1, text });
  return replica;
}

function orderOfDc(replica: Replica): readonly string[] {
  const fencing = new DcFencing();
  const order = { target: "b", bootId: null, action: "off", actionId: 1, reason: "lost" } as const;
  fencing.request({ ...order, timeoutMs: 60_000 });
  const context = { replica, authority: AUTHORITY, node: "a", members: ["a"] };
  return fencing
    .advance(context, { nowMs: 0, wallMs: 0 }, 1)
    .effects.flatMap((one) =>
      one.kind === "propose" && one.command.kind === "fenceStarted" ? one.command.devices : [],
    );
}

test.each([
  { name: "no key has changed", levels: ["x", "y"], changed: [], want: "x y" },
  { name: "the first level", levels: ["x", "y", "z"], changed: ["x"], want: "y z x" },
  { name: "one of two supplies", levels: ["x,y", "z"], changed: ["y"], want: "z x y" },
  { name: "no topology", levels: [], changed: ["x"], want: "y z x" },
  { name: "every device", levels: ["x", "y"], changed: ["x", "y"], want: "x y" },
])("a changed key is tried last: $name", ({ levels, changed, want }) => {
  const replica = cluster(levels, changed);
  const ofPeer = peerFencePlan(replica, "b", [])
    .flat(2)
    .map(({ id }) => id);
  expect([orderOfDc(replica).join(" "), ofPeer.join(" ")]).toEqual([want, want]);
});

test("a check that fails for a changed key does not keep the DC from relying on a fencing", () => {
  const verdicts = [[], ["x"]].map((changed) => canFence(cluster(["x"], changed), "b", ["a"]));
  expect(verdicts).toEqual([false, true]);
});

test.each([
  { name: "a changed key is an answer", marks: { hasChangedHostKey: true }, isAnswering: true },
  { name: "another failure is none", marks: {}, isAnswering: false },
] as const)("for the node that must lose a race, $name", ({ marks, isAnswering }) => {
  const replica = cluster(["x"], []);
  const suspect = { node: "b", episode: 1, leftMs: 5_000 } as Suspect;
  const watch = new DeviceWatch("a");
  watch.follow(suspect, peerFencePlan(replica, "b", []), replica);
  const { fenceId } = watch.nextQuery({ suspect, yields: true, replica, authority: AUTHORITY }, 0)!;
  const reply = { fenceId, outcome: "failed", device: "x", detail: "", powered: null } as const;
  expect(watch.onReply({ ...reply, targets: [], elapsedMs: 9, ...marks }, 9)).toBeNull();
  expect([watch.isAnswering, watch.reportsOn(9)]).toEqual([isAnswering, false]);
});
