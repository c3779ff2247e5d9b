import { parseCib } from "@quorate/cib";
import type { FenceReply } from "@quorate/fencing-gateway";
import { describe, expect, test } from "vitest";
import type { DcEffect } from "../../io/effects.ts";
import { DcFencing, type FenceCompletion } from "./dc-fencing.ts";
import type { DcFencingContext } from "./fence-operation.ts";
import { type Replica, createReplica } from "@quorate/replica";

const NODES = ["a", "b", "c", "d"];
const TIMEOUT_MS = 10_000;
const PDU = device("pdu", `pcmk_host_list=d`);

function device(id: string, parameters: string): string {
  const pairs = parameters
    .split(" ")
    .map((pair) => pair.split("="))
    .map(
      ([name = "", value = ""]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
    );
  return `<primitive id="${id}" class="stonith" type="fence_x"><instance_attributes id="${id}-i">${pairs.join("")}</instance_attributes></primitive>`;
}

/**
 * A replica with these devices, in which boot d1 of d is lost. `on` lists the nodes that run pdu.
 */
function known(devices: string, on: readonly string[] = []): Replica {
  const status = on.map(
    (node) =>
      `<node_state id="${node}" uname="${node}"><lrm id="${node}"><lrm_resources><lrm_resource id="pdu" class="stonith" type="fence_x"><lrm_rsc_op id="pdu_last_0-${node}" operation="start" call-id="1" rc-code="0" interval="0"/></lrm_resource></lrm_resources></lrm></node_state>`,
  );
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>${devices}</resources><constraints/></configuration><status>${status.join("")}</status></cib>`,
  );
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const replica = createReplica(NODES, parsed.value.cib);
  replica.nodes.set("d", {
    condition: "lost",
    bootId: "d1",
    session: null,
    reportSequence: 0,
    reason: "silent",
    sinceMs: 0,
  });
  return replica;
}

interface Given {
  readonly devices?: string;
  readonly on?: readonly string[];
  readonly members?: string;
  /** The DC's node. */
  readonly node?: string;
}

/**
 * Runs a script against one `DcFencing` and returns a trace of its effects. Steps:
 * `ask[:ACTION-ID[:TARGET]]`, `go` (advance), `+MS`, `begun` (the last intent is committed),
 * `reply:OUTCOME`, `ended:OUTCOME` (the last outcome is committed), `drop` (the transition ends),
 * `reborn` (d reboots), `abandon`, `idle`. Fencings are numbered from #1.
 */
function trace(
  script: string,
  { devices = PDU, on = [], members = "a b c", node = "a" }: Given = {},
): string {
  const fencing = new DcFencing();
  const context: DcFencingContext = {
    replica: known(devices, on),
    authority: { term: 3, view: 8 },
    node,
    members: members.split(" ").filter((name) => name !== ""),
  };
  const ids: string[] = [];
  let nowMs = 0;
  let boot = "d1";
  const time = (): { nowMs: number; wallMs: number } => ({ nowMs, wallMs: 1_000_000 + nowMs });
  const number = (fenceId: string): string => `#${ids.indexOf(fenceId) + 1}`;
  const effectText = (effect: DcEffect): string => {
    if (effect.kind === "propose" && effect.command.kind === "fenceStarted") {
      ids.push(effect.command.fenceId);
      return `sentence(${effect.command.target} via ${effect.command.gateway})`;
    }
    if (effect.kind === "propose" && effect.command.kind === "fenceEnded")
      return `record(${number(effect.command.fenceId)} ${effect.command.outcome})`;
    if (effect.kind === "fenceRequest")
      return `request(${number(effect.request.fenceId)} ${effect.request.action} ${effect.request.targetBootId} at ${effect.gateway})`;
    return effect.kind;
  };
  const completionText = ({ actionId, succeeded }: FenceCompletion): string =>
    `${succeeded ? "done" : "failed"}(${actionId})`;
  const step = (text: string): string[] => {
    const [verb = "", first = "", second = ""] = text.split(":");
    if (verb.startsWith("+")) nowMs += Number(verb);
    switch (verb) {
      case "ask":
        fencing.request({
          target: second === "" ? "d" : second,
          bootId: second === "" ? boot : null,
          action: "off",
          actionId: Number(first === "" ? 7 : first),
          timeoutMs: TIMEOUT_MS,
          reason: "lost",
        });
        return [];
      case "go": {
        const { effects, completions } = fencing.advance(context, time(), 4);
        return [...effects.map(effectText), ...completions.map(completionText)];
      }
      case "begun":
        return fencing.onFenceStarted(ids.at(-1)!, context, time()).map(effectText);
      case "reply":
        return fencing
          .onReply(
            {
              fenceId: ids.at(-1)!,
              outcome: first as FenceReply["outcome"],
              device: "pdu",
              detail: "",
              powered: null,
              targets: [],
              elapsedMs: 1,
            },
            context.authority,
            time(),
          )
          .map(effectText);
      case "ended":
        return fencing
          .onFenceEnded(
            {
              kind: "fenceEnded",
              atMs: 0,
              fenceId: ids.at(-1)!,
              outcome: first as "succeeded" | "failed" | "unknown",
              device: null,
              detail: "",
            },
            time(),
          )
          .map(completionText);
      case "reborn":
        boot = "d2";
        context.replica.nodes.set("d", { ...context.replica.nodes.get("d")!, bootId: boot });
        return [];
      case "drop":
        fencing.detach();
        return [];
      case "abandon":
        fencing.abandon();
        return [];
      case "idle":
        return [String(fencing.idle)];
      default:
        return [];
    }
  };
  return script
    .split(" ")
    .map((text) => step(text).join(" "))
    .join(" | ");
}

const FAIL = "begun reply:failed ended:failed";

describe("a fencing", () => {
  test.each<{ name: string; script: string; given?: Given; want: string }>([
    {
      name: "sentence, gateway, outcome, and only then the walk",
      script: "ask idle go begun reply:succeeded idle ended:succeeded idle",
      want: " | false | sentence(d via a) | request(#1 off d1 at a) | record(#1 succeeded) | false | done(7) | true",
    },
    {
      name: "no gateway is asked before the sentence is in the log",
      script: "ask go go +60000 go reply:succeeded",
      want: " | sentence(d via a) |  |  |  | ",
    },
    {
      name: "a sentence applied twice asks once",
      script: "ask go begun begun",
      want: " | sentence(d via a) | request(#1 off d1 at a) | ",
    },
    {
      name: "an answer that repeats is recorded once",
      script: "ask go begun reply:failed reply:succeeded",
      want: " | sentence(d via a) | request(#1 off d1 at a) | record(#1 failed) | ",
    },
    {
      name: "an outcome in the log tells the walk once",
      script: `ask go ${FAIL} ended:succeeded`,
      want: " | sentence(d via a) | request(#1 off d1 at a) | record(#1 failed) | failed(7) | ",
    },
    {
      name: "refused is failed",
      script: "ask go begun reply:refused ended:failed",
      want: " | sentence(d via a) | request(#1 off d1 at a) | record(#1 failed) | failed(7)",
    },
    {
      name: "unknown stays unknown, and is no success",
      script: "ask go begun reply:unknown ended:unknown",
      want: " | sentence(d via a) | request(#1 off d1 at a) | record(#1 unknown) | failed(7)",
    },
    {
      name: "no answer within its time and 2 s more is unknown",
      script: "ask go begun +22000 go +1 go go",
      want: " | sentence(d via a) | request(#1 off d1 at a) |  |  |  | record(#1 unknown) | ",
    },
    {
      name: "an answer after that is not heard",
      script: "ask go begun +22001 go reply:succeeded",
      want: " | sentence(d via a) | request(#1 off d1 at a) |  | record(#1 unknown) | ",
    },
    {
      name: "two at once keep apart",
      script: "ask:1 ask:2:c go begun reply:succeeded ended:succeeded idle",
      given: { devices: device("pdu", "pcmk_host_list=c,d") },
      want: " |  | sentence(d via a) sentence(c via a) | request(#2 off null at a) | record(#2 succeeded) | done(2) | false",
    },
    {
      name: "no device for it: failed, and said",
      script: "ask go idle",
      given: { devices: device("pdu", "pcmk_host_list=c") },
      want: " | log failed(7) | true",
    },
    {
      name: "no device at all",
      script: "ask go",
      given: { devices: "" },
      want: " | log failed(7)",
    },
    {
      name: "no node left to ask",
      script: "ask go",
      given: { members: "d" },
      want: " | log failed(7)",
    },
    {
      name: "a device that must be asked what it switches is tried when none is known to",
      script: "ask go",
      given: { devices: device("pdu", "pcmk_host_check=dynamic-list") },
      want: " | sentence(d via a)",
    },
    {
      name: "a walk that is over takes back what is not sentenced",
      script: "ask:1 go ask:2:c drop drop go idle",
      want: " | sentence(d via a) |  |  |  |  | false",
    },
    {
      name: "the next walk waits for the fencing under way",
      script: "ask:1 go begun drop ask:2 go reply:succeeded ended:succeeded idle",
      want: " | sentence(d via a) | request(#1 off d1 at a) |  |  |  | record(#1 succeeded) | done(2) | true",
    },
    {
      name: "a fencing on its former life does not count for the next one",
      script: "ask:1 go begun drop reborn go reply:succeeded ask:2 go ended:succeeded go",
      want: " | sentence(d via a) | request(#1 off d1 at a) |  |  |  | record(#1 succeeded) |  |  | done(null) | sentence(d via a)",
    },
    {
      name: "nor does the next one wait for its answer",
      script: "ask:1 go begun drop reborn go ask:2 go go reply:succeeded ended:failed +500 go",
      want: " | sentence(d via a) | request(#1 off d1 at a) |  |  |  |  | record(#1 failed) |  |  | failed(null) |  | sentence(d via b)",
    },
    {
      name: "a fencing that nobody waits for ends by itself",
      script: "ask:1 go begun drop reply:succeeded ended:succeeded idle",
      want: " | sentence(d via a) | request(#1 off d1 at a) |  | record(#1 succeeded) | done(null) | true",
    },
    {
      name: "a DC that steps down forgets both",
      script: "ask:1 go ask:2 abandon idle begun reply:succeeded ended:succeeded",
      want: " | sentence(d via a) |  |  | true |  |  | ",
    },
  ])("$name", ({ script, given = {}, want }) => expect(trace(script, given)).toBe(want));
});

describe("after a failure", () => {
  test.each([
    {
      name: "it waits 500 ms before the next",
      script: `ask go ${FAIL} ask go +499 go +1 go`,
      want: "|  |  |  |  | sentence(d via b)",
    },
    {
      name: "another target need not wait",
      script: `ask go ${FAIL} ask:8:c go`,
      want: "| sentence(c via a)",
    },
    {
      name: "a success ends the pause and begins with the first gateway again",
      script: `ask go ${FAIL} ask +500 go begun reply:succeeded ended:succeeded ask go`,
      want: "| sentence(d via a)",
    },
    {
      name: "a fencing that could not be made counts too",
      script: "ask go ask go +499 go +1 go",
      given: { members: "" },
      want: "|  |  |  |  | log failed(7)",
    },
  ])(
    "$name",
    ({
      script,
      want,
      given = { devices: device("pdu", "pcmk_host_list=c,d") },
    }: {
      name: string;
      script: string;
      want: string;
      given?: Given;
    }) => {
      expect(trace(script, given).endsWith(want)).toBe(true);
    },
  );

  test("gateways are tried in turn, and the pause doubles after each round, from 500 ms to 30 s", () => {
    const pauses = [500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000].flatMap((ms) => [ms, ms, ms]);
    const script = `ask go ${FAIL}${pauses.map((ms) => ` ask +${ms - 1} go +1 go ${FAIL}`).join("")}`;
    const output = trace(script).split(" | ");
    expect(
      output
        .filter((words) => words.startsWith("sentence"))
        .map((words) => words.at(-2))
        .join(""),
    ).toBe("abcabcabcabcabcabcabca");
    const tooEarly = script
      .split(" ")
      .flatMap((step, at) => (/^\+\d+9$/.test(step) ? [output[at + 1]] : []));
    expect(tooEarly).toEqual(pauses.map(() => ""));
  });
});

describe("the gateway", () => {
  test.each<{ name: string; given: Given; want: string }>([
    {
      name: "is the DC when the device is started on it",
      given: { on: ["a", "b"], node: "b" },
      want: "b a c",
    },
    {
      name: "else a node on which it is started, then the others",
      given: { on: ["c"] },
      want: "c a b",
    },
    { name: "else any member, in their order", given: {}, want: "a b c" },
    { name: "is never the target", given: { members: "d c" }, want: "c c c" },
  ])("$name", ({ given, want }) => {
    const script = `ask go ${FAIL} ask +500 go ${FAIL} ask +1000 go`;
    const gateways = [...trace(script, given).matchAll(/via (\w)/g)]
      .map(([, gateway]) => gateway)
      .join(" ");
    expect(gateways).toBe(want);
  });
});

test.each([
  { name: "another one on which the device is started", on: ["a", "b"], want: "a b" },
  { name: "the same where there is no other", on: ["a"], want: "a a" },
])("two simultaneous fencings prefer different gateways: $name", ({ on, want }) => {
  const output = trace("ask:1 ask:2:c go", { devices: device("pdu", "pcmk_host_list=c,d"), on });
  expect([...output.matchAll(/via (\w)/g)].map(([, gateway]) => gateway).join(" ")).toBe(want);
});

test("a device's own timeout extends the wait", () => {
  const devices = device("pdu", "pcmk_host_list=d pcmk_off_timeout=120s");
  const script = "ask go begun +132000 go +1 go";
  expect(trace(script, { devices })).toBe(
    " | sentence(d via a) | request(#1 off d1 at a) |  |  |  | record(#1 unknown)",
  );
});

test("the request carries the authority, the target's boot id and the timeouts", () => {
  const fencing = new DcFencing();
  const context: DcFencingContext = {
    replica: known(PDU),
    authority: { term: 3, view: 8 },
    node: "a",
    members: ["a"],
  };
  fencing.request({
    target: "d",
    bootId: "d1",
    action: "reboot",
    actionId: 1,
    timeoutMs: 9_000,
    reason: "silent",
  });
  const [intent] = fencing.advance(context, { nowMs: 50, wallMs: 77 }, 4).effects;
  if (intent?.kind !== "propose" || intent.command.kind !== "fenceStarted")
    throw new Error("the sentence comes first");
  const { fenceId } = intent.command;
  expect(intent.command).toEqual({
    kind: "fenceStarted",
    atMs: 77,
    fenceId,
    target: "d",
    bootId: "d1",
    action: "reboot",
    gateway: "a",
    devices: ["pdu"],
    reason: "silent",
  });
  expect(fencing.onFenceStarted(fenceId, context, { nowMs: 60, wallMs: 87 })).toEqual([
    {
      kind: "fenceRequest",
      gateway: "a",
      request: {
        authority: { term: 3, view: 8 },
        fenceId,
        action: "reboot",
        target: "d",
        targetBootId: "d1",
        timeoutMs: 18_000,
        deviceTimeoutMs: 9_000,
        devices: [{ id: "pdu", agent: "fence_x", parameters: { pcmk_host_list: "d" } }],
      },
    },
  ]);
});
