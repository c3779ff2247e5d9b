import { FEATURE_LEVEL } from "@quorate/core";
import { parseCib } from "@quorate/cib";
import type { MembershipReport } from "@quorate/membership";
import { describe, expect, test } from "vitest";
import { DcFencing } from "./dc-fencing.ts";
import type { DcFencingContext } from "./fence-operation.ts";
import type { DcEffect } from "../../io/effects.ts";
import { type Replica, createReplica } from "@quorate/replica";
import { LastHeartbeats } from "./watchdog-countdown.ts";

interface Given {
  readonly option?: string;
  /** The watchdog notice (the promise to reset in time) that node d has published. */
  readonly notice?: string;
  readonly devices?: string;
  /** True if `quorate recover` has cut d off. */
  readonly isCutOff?: true;
}

const NOTICE = "20000ms/d1";
const PDU =
  '<primitive id="pdu" class="stonith" type="fence_wti"><instance_attributes id="i">' +
  '<nvpair id="l" name="pcmk_host_list" value="d"/></instance_attributes></primitive>';
const SBD = '<primitive id="sbd" class="stonith" type="external/sbd"/>';
const WATCHING = `${NOTICE} sbd=12000ms/1/${"a".repeat(36)}:0`;

/** Returns a replica in which node d (boot id d1) is lost. */
function replicaWith({ option = "-1", notice = NOTICE, devices = "", ...mark }: Given): Replica {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="w" name="stonith-watchdog-timeout"
    value="${option}"/></cluster_property_set></crm_config><nodes/><resources>${devices}</resources>
    <constraints/></configuration><status><node_state id="d" uname="d"><transient_attributes id="d">
    <instance_attributes id="s"><nvpair id="n" name="quorate-watchdog" value="${notice}"/>
    </instance_attributes></transient_attributes></node_state></status></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const replica = createReplica(["a", "d"], parsed.value.cib);
  replica.featureLevel = FEATURE_LEVEL;
  const boot = { bootId: "d1", session: null, reportSequence: 0, reason: "silent", sinceMs: 0 };
  replica.nodes.set("d", { condition: "lost", ...boot, ...mark });
  return replica;
}

/** A report in which boot `bootId` of d sent its last heartbeat `silentMs` ago. */
function report(bootId: string, silentMs: number): MembershipReport {
  const links = [{ link: "nats", silentMs, up: true }];
  const peer = { node: "d", state: "alive", bootId, session: "s", links, heardBy: [] };
  const rest = { suspectedBy: [], majoritySuspects: false, mutual: false, progress: null };
  const peers = [{ ...peer, ...rest }] as unknown as MembershipReport["peers"];
  return { node: "a", bootId: "a1", session: "m", sequence: 1, connectedQuorum: true, peers };
}

/**
 * Steps: `ask`, `begun` (the fence intent is committed), `+MS` (time passes in one step),
 * `withdrawn` (the notice is removed), `heard:BOOT:AGE` (a heartbeat), `reply:OUTCOME` (from a
 * fence device).
 */
function trace(script: string, given: Given = {}): string {
  const fencing = new DcFencing();
  const heartbeats = new LastHeartbeats();
  const replica = replicaWith(given);
  const authority = { term: 3, view: 8 };
  const context: DcFencingContext = { replica, authority, node: "a", members: ["a"], heartbeats };
  let nowMs = 0;
  let fenceId = "";
  const texts: string[] = [];
  const record = (effects: readonly DcEffect[]): void => {
    for (const effect of effects) {
      const command = effect.kind === "propose" ? effect.command : null;
      if (command?.kind === "fenceStarted") {
        fenceId = command.fenceId;
        texts.push(`intent(${command.devices.join(" ")})`);
      } else if (command?.kind === "fenceEnded") {
        texts.push(`${command.outcome}(${command.device} at ${nowMs})`);
      } else texts.push(effect.kind === "log" ? String(effect.fields["why"]) : effect.kind);
    }
  };
  const advance = (): void => {
    const { effects } = fencing.advance(context, { nowMs, wallMs: nowMs }, 1);
    record(effects);
  };
  for (const step of script.split(" ")) {
    const [verb = "", first = "", second = "0"] = step.split(":");
    if (verb.startsWith("+")) nowMs += Number(verb);
    if (verb === "heard") heartbeats.onReport(report(first, Number(second)), nowMs);
    if (verb === "withdrawn") replica.cib = replicaWith({ ...given, notice: "" }).cib;
    if (verb === "begun")
      record(fencing.onFenceStarted(fenceId, context, { nowMs, wallMs: nowMs }));
    const outcome = first as "failed" | "unknown";
    const reply = {
      device: given.devices === SBD ? "sbd" : "pdu",
      detail: "",
      powered: null,
      targets: [],
      elapsedMs: 1,
    };
    if (verb === "reply")
      record(fencing.onReply({ fenceId, outcome, ...reply }, authority, { nowMs, wallMs: nowMs }));
    const what = { bootId: "d1", action: "reboot", actionId: 7, timeoutMs: 60_000 } as const;
    if (verb === "ask") fencing.request({ target: "d", reason: "lost", ...what });
    advance();
  }
  return texts.join(" | ");
}

describe("a node with a watchdog", () => {
  test.each<{ name: string; script: string; given?: Given; want: string }>([
    {
      name: "counts as off after its reset time, from the step after the intent",
      script: "ask +1000 begun +50 +21199 +1",
      want: "intent(watchdog) | succeeded(watchdog at 22250)",
    },
    {
      name: "is waited for as long as the option says",
      script: "ask begun +50 +29999 +1",
      given: { option: "30s" },
      want: "intent(watchdog) | succeeded(watchdog at 30050)",
    },
    {
      name: "is waited for as long as it needs, if the option says less",
      script: "ask begun +50 +21199 +1",
      given: { option: "10s" },
      want: "intent(watchdog) | succeeded(watchdog at 21250)",
    },
    {
      name: "does not count as off before the intent is committed",
      script: "ask +50 +100000",
      want: "intent(watchdog)",
    },
    {
      name: "is switched by its fence device first",
      script: "ask begun +50 reply:succeeded",
      given: { devices: PDU },
      want: "intent(pdu watchdog) | fenceRequest | succeeded(pdu at 50)",
    },
    {
      name: "falls back to the watchdog if the device fails, counting from the intent",
      script: "ask begun +50 +5000 reply:failed +16199 +1",
      given: { devices: PDU },
      want: "intent(pdu watchdog) | fenceRequest | succeeded(watchdog at 21250)",
    },
    {
      name: "does not count as off while it sends heartbeats",
      script: "ask begun +50 +21190 heard:d1:100 +10",
      want: "intent(watchdog) | unknown(watchdog at 21250)",
    },
    {
      name: "does not count as off because the report of its heartbeats is old",
      script: "ask begun +50 +20300 heard:d1:50 +900 +100 heard:d1:50",
      want: "intent(watchdog) | unknown(watchdog at 21350)",
    },
    {
      name: "counts as off once a later report shows that its heartbeats have ended",
      script: "ask begun +50 +20300 heard:d1:50 +900 +100 heard:d1:1050",
      want: "intent(watchdog) | succeeded(watchdog at 21350)",
    },
    {
      name: "counts as off despite heartbeats from before or after its reset",
      script: "ask begun +50 +21190 heard:d1:900 heard:d2 +10",
      want: "intent(watchdog) | succeeded(watchdog at 21250)",
    },
    {
      name: "is not waited for if it withdrew its notice before the intent",
      script: "ask withdrawn begun +50 +100000",
      want: "intent(watchdog) | failed(watchdog at 0)",
    },
    {
      name: "is waited for if it withdraws its notice after the intent",
      script: "ask begun withdrawn +50 +21200",
      want: "intent(watchdog) | succeeded(watchdog at 21250)",
    },
  ])("$name", ({ script, given = {}, want }) => expect(trace(script, given)).toBe(want));
});

test.each<{ name: string; given: Given; want: RegExp }>([
  {
    name: "a notice from another boot",
    given: { notice: "20000ms/d0" },
    want: /fence d; d has not announced a watchdog/,
  },
  {
    name: "no notice",
    given: { notice: "" },
    want: /fence d; d has not announced a watchdog since it last booted/,
  },
  {
    name: "watchdog fencing is disabled",
    given: { option: "0" },
    want: /^no fence device can fence d\. Add/,
  },
])("the watchdog is not relied on: $name", ({ given, want }) => {
  expect(trace("ask +100000", given).split(" | ")[0]).toMatch(want);
});

describe("a node that a recovery cut off, and whose notice is still stored", () => {
  test.each<{ name: string; given: Given }>([
    { name: "its watchdog", given: {} },
    { name: "SBD", given: { devices: SBD, notice: WATCHING } },
  ])("is not fenced by $name", ({ given }) => {
    expect(trace("ask", { ...given, isCutOff: true })).toMatch(
      /d was cut off by `quorate recover` .* `quorate fence confirm d`/,
    );
  });

  test("is fenced by a power switch, without the watchdog as a fallback", () => {
    const given = { devices: PDU, isCutOff: true } as const;
    const sent = "intent(pdu) | fenceRequest |";
    expect(trace("ask begun reply:succeeded", given)).toBe(`${sent} succeeded(pdu at 0)`);
    expect(trace("ask begun reply:failed +50 +100000", given)).toBe(`${sent} failed(pdu at 0)`);
  });
});

describe("a node that watches SBD", () => {
  const given = { option: "0", devices: SBD, notice: WATCHING };
  const sent = "intent(sbd) | fenceRequest |";

  test.each<{ name: string; script: string; given?: Given; want: string }>([
    {
      name: "counts as off after the gateway's success, once its lease has run out",
      script: "ask begun +50 +13000 reply:succeeded +8199 +1",
      want: `${sent} succeeded(sbd at 21250)`,
    },
    {
      name: "gets another device timeout after a late message, as its service may have died",
      script: "ask begun +50 +30000 reply:succeeded +7059 +1",
      want: `${sent} succeeded(sbd at 37110)`,
    },
    {
      name: "is not fenced by its watchdog alone",
      script: "ask begun +50 reply:failed +100000",
      given: { option: "-1" },
      want: `${sent} failed(sbd at 50)`,
    },
    {
      name: "does not count as off while it sends heartbeats",
      script: "ask begun +50 reply:succeeded +21190 heard:d1:100 +10",
      want: `${sent} unknown(sbd at 21250)`,
    },
    {
      name: "counts as off although its next boot sends heartbeats",
      script: "ask begun +50 reply:succeeded +21190 heard:d2 +10",
      want: `${sent} succeeded(sbd at 21250)`,
    },
    {
      name: "does not count as off if it withdrew its notice before the intent",
      script: "ask withdrawn begun reply:succeeded +100000",
      want: `${sent} failed(sbd at 0)`,
    },
  ])("$name", ({ script, given: more, want }) => {
    expect(trace(script, { ...given, ...more })).toBe(want);
  });

  test.each([
    { notice: NOTICE, want: /^d is not known to watch SBD devices in its current boot/ },
    { notice: WATCHING.replace("d1", "d0"), want: /^d is not known to watch/ },
    { notice: WATCHING.replace("ms/1/", "ms/2/"), want: /^d has a slot on 1 of its 2 SBD devices/ },
  ])("gets no message with the notice $notice", ({ notice, want }) => {
    expect(trace("ask", { ...given, notice })).toMatch(want);
  });
});
