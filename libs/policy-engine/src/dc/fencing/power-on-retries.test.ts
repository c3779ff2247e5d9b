/** Tests the power-on after a reboot of the node `c`, which has two devices. */
import { parseCib } from "@quorate/cib";
import { FEATURE_LEVEL } from "@quorate/core";
import { type FenceRequest, fenceDevices } from "@quorate/fencing-gateway";
import { type Command, type Replica, applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { PlugRecorder } from "../../device-checks/plug-recorder.ts";
import type { DcEffect } from "../../io/effects.ts";
import { StaleOffTimer } from "../../liveness/stale-off-timer.ts";
import { raceRole } from "../../two-node/fence-race.ts";
import { probeRequest } from "./gateway-probes.ts";
import { PowerOnRetries } from "./power-on-retries.ts";

const AUTHORITY = { term: 1, view: 1 };
const STEP_MS = 500;

const device = (id: string): string =>
  `<primitive id="${id}" class="stonith" type="fence_x"><instance_attributes id="${id}-i">
    <nvpair id="${id}-h" name="pcmk_host_list" value="c"/></instance_attributes></primitive>`;

/** The DC is `a`. The gateway `b` has rebooted `c` through the device `bmc`. */
class Reboot {
  readonly replica: Replica;
  readonly sent: (FenceRequest & { gateway: string })[] = [];
  showsOn: readonly string[] = [];
  readonly context = { authority: AUTHORITY, members: ["b", "a"] };
  readonly #effects: DcEffect[] = [];
  readonly #retries: PowerOnRetries;
  readonly #recorder: PlugRecorder;
  #time = { nowMs: 0, wallMs: 0 };

  constructor() {
    const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
      <crm_config/><nodes/><resources>${device("bmc")}${device("other")}</resources>
      <constraints/></configuration><status/></cib>`);
    if (!parsed.ok) throw new Error("the document is invalid");
    const replica = {
      ...createReplica(["a", "b", "c"], parsed.value.cib),
      featureLevel: FEATURE_LEVEL,
    };
    this.replica = replica;
    const emit = (effect: DcEffect): void => void this.#effects.push(effect);
    this.#retries = new PowerOnRetries({ node: "a", name: "1", replica, emit });
    this.#recorder = new PlugRecorder({
      name: "a",
      replica,
      lag: new StaleOffTimer(replica),
      nowMs: () => this.#time.nowMs,
      askBoot: (from, id) => this.#recorder.onBootAnswer({ from, id, bootId: "second" }),
      submit: (command) => this.commit(command),
    });
    this.join("first");
    this.intend("reboot", "first");
    const result = { outcome: "succeeded", device: "bmc", detail: "" } as const;
    this.commit({ kind: "fenceEnded", atMs: 0, fenceId: "reboot", ...result });
  }

  /** The devices whose "off" a policy-engine distrusts if it starts now. */
  get distrusted(): readonly string[] {
    const devices = fenceDevices(this.replica.cib.root);
    const request = { ...probeRequest("f", AUTHORITY), target: "c", devices };
    return Object.keys(new StaleOffTimer(this.replica).addTo(request, 0).staleOffMs ?? {});
  }

  get extraRaceDelayMs(): number {
    return raceRole(this.replica, { node: "c", peer: "a" }).peerObservesMs;
  }

  get ons(): readonly string[] {
    const ons = this.sent.filter(({ action }) => action === "on");
    return [...new Set(ons.map(({ devices, gateway }) => `${devices[0]!.id} by ${gateway}`))];
  }

  join(bootId: string): void {
    const { nodes } = this.replica;
    nodes.set("c", { ...nodes.get("c")!, condition: "member", bootId });
    this.replica.applied += 1;
  }

  intend(action: "off" | "reboot", bootId: string): void {
    const about = { target: "c", gateway: "b", devices: ["bmc"], reason: "lost" };
    this.commit({ kind: "fenceStarted", atMs: 0, fenceId: action, action, bootId, ...about });
  }

  commit(command: Command): void {
    const outcome = applyCommand(this.replica, this.replica.applied + 1, command);
    this.#retries.onApplied(command, outcome, this.context, this.#time);
  }

  run(lastsMs: number): void {
    for (let leftMs = lastsMs; leftMs > 0; leftMs -= STEP_MS) {
      const nowMs = this.#time.nowMs + STEP_MS;
      this.#time = { nowMs, wallMs: nowMs };
      this.#recorder.tick(this.#time);
      this.#retries.tick(this.context, this.#time);
      while (this.#effects.length > 0) this.#perform(this.#effects.shift()!);
    }
  }

  #perform(effect: DcEffect): void {
    if (effect.kind === "propose") this.commit(effect.command);
    if (effect.kind !== "fenceRequest") return;
    this.sent.push({ ...effect.request, gateway: effect.gateway });
    const { fenceId, action, devices } = effect.request;
    const id = devices[0]?.id ?? "";
    const outcome = action === "on" ? "failed" : "succeeded";
    const answer = { device: id, powered: this.showsOn.includes(id), detail: "", targets: [] };
    const reply = { fenceId, outcome, ...answer, elapsedMs: 0 } as const;
    this.#recorder.onRequest(effect.request);
    this.#recorder.onReply(reply);
    this.#retries.onReply(reply, this.#time);
  }
}

test("each device is distrusted until it shows on, and only the switching one gets retries", () => {
  const reboot = new Reboot();
  // This "on" may date from before the reboot
  reboot.showsOn = ["other"];
  reboot.run(10_000);
  expect(reboot.ons).toEqual(["bmc by b"]);
  reboot.showsOn = ["bmc"];
  reboot.join("second");
  reboot.run(10_000);
  expect(reboot.distrusted).toEqual(["other"]);
  reboot.showsOn = ["bmc", "other"];
  reboot.run(10_000);
  expect([reboot.distrusted, reboot.ons]).toEqual([[], ["bmc by b"]]);
});

test.each(["intent", "confirmation"])("a new %s cancels a reboot that is settled", (event) => {
  const reboot = new Reboot();
  reboot.showsOn = ["bmc", "other"];
  reboot.join("second");
  reboot.run(10_000);
  const { nodes } = reboot.replica;
  nodes.set("c", { ...nodes.get("c")!, condition: "lost" });
  if (event === "intent") reboot.intend("off", "second");
  else reboot.commit({ kind: "fenceConfirmed", atMs: 1, requestId: "r", target: "c", by: "root" });
  reboot.run(STEP_MS);
  expect(reboot.sent.filter(({ isCancellation }) => isCancellation)).toMatchObject([
    { gateway: "b", targetBootId: "first" },
    { gateway: "a", targetBootId: "first" },
  ]);
});

test("a node that is started after the last retry yields for the lag", () => {
  const reboot = new Reboot();
  const shown = { isOn: true, isEarly: false, hasShownOn: true, isDisproved: false };
  reboot.replica.plugs = new Map([["c", [{ plug: "#bmc c", bootId: "first", ...shown }]]]);
  reboot.showsOn = ["other"];
  reboot.run(130_000);
  reboot.join("second");
  reboot.run(5_000);
  expect(reboot.extraRaceDelayMs).toBe(70_000);
});

test("a device that stays off beside the running node is distrusted, and delays no race", () => {
  const reboot = new Reboot();
  reboot.showsOn = ["other"];
  reboot.join("second");
  reboot.run(110_000);
  expect([reboot.distrusted, reboot.extraRaceDelayMs]).toEqual([["bmc"], 0]);
  expect(reboot.replica.plugs.get("c")).toMatchObject([{ isDisproved: true }, { isOn: true }]);
});
