import { FEATURE_LEVEL } from "@quorate/core";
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
  return `<primitive id="${id}" class="stonith" type="fence_wti"><instance_attributes id="${id}-i">${pairs.join("")}</instance_attributes></primitive>`;
}

/**
 * Returns a replica with the given fence devices, in which node d (boot id d1) is lost. `on` lists
 * the nodes that run the device pdu.
 */
function known(devices: string, on: readonly string[] = []): Replica {
  const status = on.map(
    (node) =>
      `<node_state id="${node}" uname="${node}"><lrm id="${node}"><lrm_resources><lrm_resource id="pdu" class="stonith" type="fence_wti"><lrm_rsc_op id="pdu_last_0-${node}" operation="start" call-id="1" rc-code="0" interval="0"/></lrm_resource></lrm_resources></lrm></node_state>`,
  );
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>${devices}</resources><constraints/></configuration><status>${status.join("")}</status></cib>`,
  );
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const replica = createReplica(NODES, parsed.value.cib);
  replica.featureLevel = FEATURE_LEVEL;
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
 * `reborn` (d reboots), `view:OUTCOME` (a view has d, whose last fencing has this outcome),
 * `lose:NODE`, `abandon`, `idle`. Fencings are numbered from #1.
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
      return `intent(${effect.command.target} via ${effect.command.gateway})`;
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
      case "view": {
        const members = ["a", "d"].map((name) => ({ node: name, bootId: boot }));
        context.replica.view = { ...context.replica.view, members };
        const record = { fenceId: "f", target: "d", bootId: "d1", action: "off", outcome: first };
        context.replica.fences.splice(0, 1, record);
        const sent = fencing.onView(context).filter(({ request }) => request.isWithdrawal);
        return sent.map(
          ({ gateway, request }) => `withdraw(${request.targetBootId} at ${gateway})`,
        );
      }
      case "lose":
        context.members = context.members.filter((member) => member !== first);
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
      name: "commits the intent, calls the gateway, commits the outcome, then completes",
      script: "ask idle go begun reply:succeeded idle ended:succeeded idle",
      want: " | false | intent(d via a) | request(#1 off d1 at a) | record(#1 succeeded) | false | done(7) | true",
    },
    {
      name: "calls no gateway before the intent is committed",
      script: "ask go go +60000 go reply:succeeded",
      want: " | intent(d via a) |  |  |  | ",
    },
    {
      name: "sends one request if the intent is applied twice",
      script: "ask go begun begun",
      want: " | intent(d via a) | request(#1 off d1 at a) | ",
    },
    {
      name: "records a repeated reply once",
      script: "ask go begun reply:failed reply:succeeded",
      want: " | intent(d via a) | request(#1 off d1 at a) | record(#1 failed) | ",
    },
    {
      name: "completes the action only once",
      script: `ask go ${FAIL} ended:succeeded`,
      want: " | intent(d via a) | request(#1 off d1 at a) | record(#1 failed) | failed(7) | ",
    },
    {
      name: "counts a refusal as a failure",
      script: "ask go begun reply:refused ended:failed",
      want: " | intent(d via a) | request(#1 off d1 at a) | record(#1 failed) | failed(7)",
    },
    {
      name: "does not count an unknown outcome as a success",
      script: "ask go begun reply:unknown ended:unknown",
      want: " | intent(d via a) | request(#1 off d1 at a) | record(#1 unknown) | failed(7)",
    },
    {
      name: "has an unknown outcome 2 s after its timeout",
      script: "ask go begun +22000 go +1 go go",
      want: " | intent(d via a) | request(#1 off d1 at a) |  |  |  | record(#1 unknown) | ",
    },
    {
      name: "ignores a reply after the timeout",
      script: "ask go begun +22001 go reply:succeeded",
      want: " | intent(d via a) | request(#1 off d1 at a) |  | record(#1 unknown) | ",
    },
    {
      name: "runs independently of another node's fencing",
      script: "ask:1 ask:2:c go begun reply:succeeded ended:succeeded idle",
      given: { devices: device("pdu", "pcmk_host_list=c,d") },
      want: " |  | intent(d via a) intent(c via a) | request(#2 off null at a) | record(#2 succeeded) | done(2) | false",
    },
    {
      name: "fails with a log line if no device covers the target",
      script: "ask go idle",
      given: { devices: device("pdu", "pcmk_host_list=c") },
      want: " | log failed(7) | true",
    },
    {
      name: "fails if there is no device",
      script: "ask go",
      given: { devices: "" },
      want: " | log failed(7)",
    },
    {
      name: "fails if there is no gateway",
      script: "ask go",
      given: { members: "d" },
      want: " | log failed(7)",
    },
    {
      name: "falls back to a device with a dynamic host list",
      script: "ask go",
      given: { devices: device("pdu", "pcmk_host_check=dynamic-list") },
      want: " | intent(d via a)",
    },
    {
      name: "is dropped if its transition ends before the intent is proposed",
      script: "ask:1 go ask:2:c drop drop go idle",
      want: " | intent(d via a) |  |  |  |  | false",
    },
    {
      name: "is adopted by the next transition",
      script: "ask:1 go begun drop ask:2 go reply:succeeded ended:succeeded idle",
      want: " | intent(d via a) | request(#1 off d1 at a) |  |  |  | record(#1 succeeded) | done(2) | true",
    },
    {
      name: "of a previous boot does not count for the next boot",
      script: "ask:1 go begun drop reborn go reply:succeeded ask:2 go ended:succeeded go",
      want: " | intent(d via a) | request(#1 off d1 at a) |  |  |  | record(#1 succeeded) |  |  | done(null) | intent(d via a)",
    },
    {
      name: "of a previous boot is superseded without waiting for its reply",
      script: "ask:1 go begun drop reborn go ask:2 go go reply:succeeded ended:failed +500 go",
      want: " | intent(d via a) | request(#1 off d1 at a) |  |  |  |  | record(#1 failed) |  |  | failed(null) |  | intent(d via b)",
    },
    {
      name: "is withdrawn from every gateway, once, when its target is back with a new boot",
      script: "view:pending reborn view:pending view:pending",
      want: " |  | withdraw(d1 at a) withdraw(d1 at d) | ",
    },
    {
      name: "of a previous DC is withdrawn too, unless it has succeeded",
      script: "reborn view:succeeded view:unknown",
      want: " |  | withdraw(d1 at a) withdraw(d1 at d)",
    },
    {
      name: "is not sent through another gateway once its target has rebooted",
      script: "ask go begun reborn lose:b go +22001 go",
      given: { on: ["b"] },
      want: " | intent(d via b) | request(#1 off d1 at b) |  |  |  |  | record(#1 unknown)",
    },
    {
      name: "finishes even if no action waits for it",
      script: "ask:1 go begun drop reply:succeeded ended:succeeded idle",
      want: " | intent(d via a) | request(#1 off d1 at a) |  | record(#1 succeeded) | done(null) | true",
    },
    {
      name: "is forgotten when the DC steps down",
      script: "ask:1 go ask:2 abandon idle begun reply:succeeded ended:succeeded",
      want: " | intent(d via a) |  |  | true |  |  | ",
    },
  ])("$name", ({ script, given = {}, want }) => expect(trace(script, given)).toBe(want));
});

describe("after a failure", () => {
  test.each([
    {
      name: "the next attempt waits 500 ms",
      script: `ask go ${FAIL} ask go +499 go +1 go`,
      want: "|  |  |  |  | intent(d via b)",
    },
    {
      name: "another target need not wait",
      script: `ask go ${FAIL} ask:8:c go`,
      want: "| intent(c via a)",
    },
    {
      name: "a success resets the backoff and the gateway order",
      script: `ask go ${FAIL} ask +500 go begun reply:succeeded ended:succeeded ask go`,
      want: "| intent(d via a)",
    },
    {
      name: "an attempt without a gateway also causes a pause",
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
        .filter((words) => words.startsWith("intent"))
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
      name: "is otherwise a node where the device is started, then any other",
      given: { on: ["c"] },
      want: "c a b",
    },
    { name: "is otherwise any member, in order", given: {}, want: "a b c" },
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
  { name: "a second node where the device is started", on: ["a", "b"], want: "a b" },
  { name: "the same node if the device runs only there", on: ["a"], want: "a a" },
])("two simultaneous fencings prefer different gateways: $name", ({ on, want }) => {
  const output = trace("ask:1 ask:2:c go", { devices: device("pdu", "pcmk_host_list=c,d"), on });
  expect([...output.matchAll(/via (\w)/g)].map(([, gateway]) => gateway).join(" ")).toBe(want);
});

test("a device's own timeout extends the wait", () => {
  const devices = device("pdu", "pcmk_host_list=d pcmk_off_timeout=120s");
  const script = "ask go begun +162000 go +1 go";
  expect(trace(script, { devices })).toBe(
    " | intent(d via a) | request(#1 off d1 at a) |  |  |  | record(#1 unknown)",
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
    throw new Error("expected a fence intent");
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
        devices: [{ id: "pdu", agent: "fence_wti", parameters: { pcmk_host_list: "d" } }],
      },
    },
  ]);
});
