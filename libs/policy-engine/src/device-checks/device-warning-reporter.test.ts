/** Tests the fence device warnings in the log of a single-node cluster. */
import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import type { Command, ReplicaState } from "@quorate/replica";
import { Engine } from "../engine.ts";
import type { EngineInput } from "../io/engine-io.ts";

const DEVICE = (hosts: string): string =>
  `<primitive id="pdu" class="stonith" type="fence_x"><instance_attributes id="i">
    <nvpair id="i0" name="pcmk_host_check" value="static-list"/>
    <nvpair id="i1" name="pcmk_host_list" value="${hosts}"/><nvpair id="i2" name="port" value="7"/>
  </instance_attributes></primitive>`;

function documentOf(resources: string): string {
  return `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
    <resources>${resources}</resources><constraints/></configuration><status/></cib>`;
}

const utf8 = {
  encode: (command: Command): Uint8Array => new TextEncoder().encode(JSON.stringify(command)),
  decode: (data: Uint8Array): Command => JSON.parse(new TextDecoder().decode(data)) as Command,
  encodeStateText: (text: string): Uint8Array => new TextEncoder().encode(text),
  decodeState: (data: Uint8Array): ReplicaState =>
    JSON.parse(new TextDecoder().decode(data)) as ReplicaState,
};

function engineWith(initialCib: string): Engine {
  const parsed = parseCib(documentOf(""));
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  return new Engine({
    config: {
      cluster: "c",
      node: "n1",
      session: "s",
      voters: ["n1"],
      configHash: "h",
      electionTicks: 20,
      heartbeatTicks: 2,
      tickMs: 50,
      campaignStaggerMs: 60,
      helloIntervalMs: 200,
      requestTimeoutMs: 10_000,
      noQuorumGraceMs: 10_000,
      initialCib,
      commandDeadTimeMs: 5_000,
      admitProgressMs: 2_000,
      initialDeadTimeMs: 8_000,
      claimTimeoutMs: 5_000,
      deadTimeMs: 600,
      beatIntervalMs: 100,
      nodeActionLimit: 4,
    },
    codec: utf8,
    emptyCib: parsed.value.cib,
    seed: 1,
    hash: (text) => text.slice(0, 8),
    time: { nowMs: 0, wallMs: 1_000 },
    stored: {
      hardState: { term: 0, votedFor: null, commit: 0 },
      entries: [],
      identity: { storeId: "n1", clusterUuid: null, roster: null },
    },
  });
}

test("fence device warnings are logged once, and again when they change", () => {
  const engine = engineWith(documentOf(DEVICE("")));
  let nowMs = 0;
  const logged = (input: EngineInput | null, ticks: number): string[] => {
    const found: string[] = [];
    const take = (inputs: readonly EngineInput[]): void => {
      for (const effect of engine.step(inputs, { nowMs, wallMs: 1_000 + nowMs })) {
        if (effect.kind === "log" && effect.level === "warn") found.push(effect.message);
      }
    };
    if (input !== null) take([input]);
    for (let tick = 0; tick < ticks; tick++) {
      nowMs += 50;
      take([{ kind: "tick" }]);
      while (engine.pending) take([]);
    }
    return found;
  };
  expect(logged(null, 200)).toEqual([
    expect.stringMatching(/^no fence device can fence n1/),
    expect.stringMatching(/^fence device pdu is never used/),
  ]);
  const operation = {
    kind: "replace",
    section: "resources",
    xml: `<resources>${DEVICE("n1").replace("pcmk_host_list", "pcmk_host_map")}</resources>`,
    force: false,
  } as const;
  const command = { kind: "cib", atMs: 5, requestId: "r1", by: "root", operation } as const;
  expect(logged({ kind: "request", requestId: "r1", command }, 20)).toEqual([
    expect.stringMatching(/^fence device pdu switches the fixed plug 7 and ignores plug n1/),
  ]);
  expect(logged(null, 20)).toEqual([]);
});
