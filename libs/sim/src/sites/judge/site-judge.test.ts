import { readFileSync, readdirSync } from "node:fs";
import { parseXml } from "@quorate/cib";
import { assert } from "@quorate/core";
import { expect, test } from "vitest";
import { EARLY_STARTS, EARLY_STOPS } from "./pacemaker-exceptions.ts";
import { SiteJudge } from "./site-judge.ts";

const CONFIGURATION = `<configuration><crm_config/><resources>
  <clone id="dbs">
    <meta_attributes><nvpair name="promotable" value="true"/></meta_attributes>
    <primitive id="db" type="db" provider="p"/>
  </clone>
  <group id="g"><primitive id="disk" type="disk" provider="p"/><primitive id="app" type="app" provider="p"/></group>
  <primitive id="ip" type="ip" provider="p"><operations><op name="monitor" interval="4s"/></operations></primitive>
</resources><constraints>
  <rsc_order first="dbs" first-action="promote" then="g" then-action="start"/>
  <rsc_colocation rsc="ip" with-rsc="g" score="INFINITY"/>
</constraints></configuration>`;
const UP = "start db n1, start db n2, promote db n1, start disk n1, start app n1";
const REMOTE_USER = "start db n1, start db n2, promote db n2, start disk n1";

const EDITS = {
  unmanage: (id) => [
    `<primitive id="${id}" type="${id}" provider="p"/>`,
    `<primitive id="${id}" type="${id}" provider="p"><meta_attributes><nvpair name="is-managed" value="false"/></meta_attributes></primitive>`,
  ],
  manage: () => ["", ""],
  "add-twin": () => ["</resources>", '<primitive id="twin" type="ip" provider="p"/>$&'],
  "fence-unmanaged": () => [
    '<operations><op name="monitor"',
    '<meta_attributes><nvpair name="is-managed" value="false"/></meta_attributes>$& on-fail="fence"',
  ],
  "fence-managed": () => ['<op name="monitor"', '$& on-fail="fence"'],
  untie: () => [/<\/?group[^>]*>/g, ""],
  unorder: () => [/<rsc_order[^>]*>/, ""],
  delete: (id) => [`<primitive id="${id}" type="${id}" provider="p"/>`, ""],
  rename: (id) => [`id="${id}"`, `id="${id}-renamed"`],
};

/**
 * Returns the first objection. Each event is `TASK RESOURCE NODE [RC [PATH]]`, an edit with its
 * resource, or one of `others`. With the code `busy`, a call only ends.
 */
function verdictOf(events: string, { constraint = "", refusals = [] } = {}): string {
  const objections: string[] = [];
  let nowMs = 0;
  const judge = new SiteJudge({
    provider: "p",
    hasFaults: false,
    judgesOnlyHarm: false,
    now: () => nowMs,
    isWrittenOff: () => false,
    onFatalFailure() {},
    onViolation: ({ message }) => objections.push(message),
  });
  const configure = (from: string, to: string): void => {
    const parsed = parseXml(CONFIGURATION.replace(from, to));
    assert(parsed.ok, "the configuration is well-formed");
    judge.onConfiguration(parsed.value);
  };
  const others = {
    harmless: () => judge.forbidStops(),
    wait: () => (nowMs += 1_000),
    loop: (node) => judge.onCrashLoop(node),
    left: (node) => judge.onPresence(node, "left"),
    "by-hand": (id, node) =>
      judge.onStartByHand({ node, resource: id }, { place: "", isUnannounced: true }),
    "system-down": (node) => judge.onSystemDown(node),
    maintained: () => judge.forbidInterruptions(),
    settled: () => judge.onSettled([]),
    "hand-start": (resource, node) => judge.onStartByHand({ node, resource }, { place: "" }),
    "hand-stop": (resource, node) => judge.onEndByHand({ node, resource }, "started"),
    "seen-stopped": (id, node) => judge.onSeenStopped(node, id),
    looks: () => judge.onLooksEnabled(),
    "hand-promote": (resource, node) => judge.onPromotionByHand({ node, resource }),
    "hand-demote": (resource, node) => judge.onEndByHand({ node, resource }, "promoted"),
    ask: (resource, node) => judge.onOrder({ node, resource, purpose: "look" }),
    unreachable: (node) => judge.onUnreachable(node),
    lost: (node) => judge.onPresence(node, "absent"),
    rest: () => (nowMs += 11_000),
    off(node) {
      judge.onSwitchOff(node);
      judge.onPowerLoss(node);
    },
  };
  configure("<constraints>", `$&${constraint}`);
  for (const event of events.split(", ")) {
    nowMs += 100;
    const [task = "", resource = "", node = "", rc = "0", place = ""] = event.split(" ");
    const intervalMs = task === "monitor" ? 4_000 : 0;
    const call = {
      task,
      resource,
      node,
      intervalMs,
      place,
      parameters: place,
      isRejected: place === "typo",
      target: null,
      orderedAtMs: nowMs,
    };
    if (task === "probe") call.task = "monitor";
    if (task === "look" || task === "patrol")
      Object.assign(call, { task: "monitor", purpose: task });
    if (task === "also-stop") Object.assign(call, { task: "stop", orderedAtMs: nowMs - 100 });
    if (task === "stop-alone") Object.assign(call, { task: "stop", orderedAtMs: null });
    if (task in EDITS) configure(...EDITS[task](resource));
    else if (task in others) others[task](resource, node);
    else if (rc === "busy") judge.onEnd(call, 1, "busy");
    else {
      if (intervalMs === 0 && task !== "patrol") judge.onOrder(call);
      judge.onBegin(call);
      judge.onEnd(call, Number(rc));
    }
  }
  nowMs += 1_000;
  return objections[0] ?? judge.whyUnsettled(refusals);
}

test.each([
  [`${UP}, start ip n1, monitor ip n1`, /^$/],
  [`${UP}, start ip n2, stop ip n2 1, off n2, start ip n1, monitor ip n1`, /^$/],
  ["start ip n1, start ip n2", /one copy too many/],
  ["start ip n1, stop ip n1 1, start ip n2", /one copy too many/],
  [`${UP}, promote db n2`, /one promotion too many/],
  ["start db n1, start disk n1", /order: start of disk on n1 before db is promoted/],
  [`${UP}, stop disk n1`, /under a user: stop of disk on n1 while app is started/],
  [`${UP}, demote db n1`, /under a user: demote of db on n1 while disk is started/],
  [`${UP}, stop db n1`, /under a user: stop of db on n1/],
  [`${UP}, stop app n1 1, stop disk n1`, /under a user/],
  [`${UP}, unmanage app, stop disk n1`, /under a user/],
  [`${UP}, delete app, stop disk n1`, /under a user/],
  [`${UP}, delete disk, stop disk n1`, /under a user/],
  [`${UP}, stop-alone disk n1`, /under a user/],
  [`${UP}, unmanage app, stop-alone disk n1`, /^colocation: app/],
  ["start ip n1, rename ip, start ip-renamed n2", /one copy too many/],
  [
    "start ip n1, rename ip, probe ip-renamed n1, stop ip n1, wait, monitor ip-renamed n1",
    /after the stop of its old name/,
  ],
  ["start ip n1, rename ip, start ip-renamed n1", /one copy too many/],
  ["start ip n1, rename ip, probe ip-renamed n1, start ip-renamed n2", /one copy too many/],
  ["start ip n1, rename ip, probe ip-renamed n1, start ip-renamed n1", /^ip was deleted/],
  [`${UP}, probe app n1 2, stop disk n1`, /under a user/],
  [`${UP}, probe app n1 2, seen-stopped app n1, stop disk n1`, /is started nowhere/],
  ["start ip n1, probe ip n1 5, start ip n2", /one copy too many/],
  ["by-hand ip n1, probe ip n1 1, start ip n2", /one copy too many/],
  ["by-hand ip n1, probe ip n1 5, start ip n2", /^one too many/],
  [`${UP}, stop disk n1 busy, off n1`, /n1 is fenced because our order made the stop of disk/],
  [`${UP}, left n3, off n3`, /a healthy node is switched off: n3/],
  [`${UP}, loop n2, off n2, loop n3, off n3`, /n3 is fenced for a crash loop, the second/],
  [`${UP}, unmanage app, loop n1, off n1`, /although it runs an unmanaged service/],
  [`${UP}, stop app n1, start app n2`, /colocation: start of app on n2/],
  [`${UP}, start ip n2`, /colocation: ip is started on n2 without disk/],
  [`${UP}, off n2`, /a healthy node is switched off: n2/],
  [`${UP}, harmless, stop app n1`, /harmless commands caused the stop of app/],
  [UP, /ip is started nowhere/],
  [`${UP}, start ip n1`, /ip on n1 lacks its monitor/],
])("%s: %s", (events, want) => {
  expect(verdictOf(events)).toMatch(want);
});

const PROBED = `probe app n1 7, probe app n2 7, ${UP}`;
const MOVED = `${PROBED}, unmanage app, hand-stop app n1, hand-start app n2`;
const SPARE = `${PROBED}, unmanage app, manage app, probe app n2 1`;
/** The verdict on an unfinished run in which no call was wrong. */
const NO_OBJECTION = /^(?!site: )/;

test.each([
  ["start ip n1, stop ip n1 0 new, start ip n2 0 new", /one copy too many/],
  ["start ip n1, probe ip n1 7 new, start ip n1 0 new", /under another path/],
  ["start ip n1, stop ip n1, start ip n1 0 new", NO_OBJECTION],
  ["start ip n1 6 typo, stop ip n1 6 typo, off n1", /n1, after the rejected stop of ip/],
  ["start ip n1 6 typo, stop ip n1 6 typo, probe ip n1 7, start ip n2", NO_OBJECTION],
  ["start ip n1 5, stop ip n1 5, off n1", /n1, after the rejected stop of ip/],
  ["start ip n2, stop ip n2, start ip n1 5, stop ip n1 5, off n1", NO_OBJECTION],
  ["start ip n1 5, stop ip n1 1, off n1", NO_OBJECTION],
  [`${SPARE}, stop app n2 1, off n2`, /n2, after the failed stop of app on n2, a spare/],
  [`maintained, ${SPARE}, stop app n2`, NO_OBJECTION],
  [`maintained, ${SPARE}, stop app n1`, /the only copy gives way to a possible one on n2/],
  [`${MOVED}, manage app, probe app n1 7, stop app n1, start app n1`, /one copy too many/],
  [`maintained, ${MOVED}, manage app, probe app n1 7, stop app n1`, NO_OBJECTION],
  [`maintained, ${MOVED}, manage app, probe app n2, stop app n2`, /by hand is not adopted/],
  [
    `${PROBED}, unmanage app, manage app, probe app n1 7, start app n1`,
    /start of app on n1 before the stop of its former holder n1/,
  ],
  [`${PROBED}, unmanage app, manage app, probe app n1 7, stop app n1, start app n1`, NO_OBJECTION],
  [`${UP}, untie, stop disk n1`, /under a former user: stop of disk on n1/],
  [`${UP}, untie, stop app n1, start app n1, stop disk n1`, NO_OBJECTION],
  [`${UP}, unorder, demote db n1`, /under a former user: demote of db on n1/],
  [`${UP}, unorder, promote db n1, demote db n1`, /under a former user: demote of db on n1/],
  [`${REMOTE_USER}, unorder, demote db n2, promote db n1, demote db n1`, NO_OBJECTION],
  [`${UP}, untie, settled, stop disk n1`, NO_OBJECTION],
  [`${UP}, left n1, off n1`, /a healthy node is switched off: n1/],
  ["probe ip n1 1, left n1, off n1", /a healthy node is switched off: n1/],
  [`${UP}, left n1, system-down n1, off n1`, NO_OBJECTION],
])("a fallible administrator: %s: %s", (events, want) => {
  expect(verdictOf(events)).toMatch(want);
});

const STRAY = "looks, probe ip n1 7, rest, by-hand ip n1";
const REPLICAS = "looks, start db n1, start db n2, promote db n1, rest";
const SWITCHED = `${REPLICAS}, hand-demote db n1, hand-promote db n2`;
const UNMANAGED = `${REPLICAS}, start disk n1, unmanage app, hand-start app n2`;

test.each([
  [`${STRAY}, start ip n2`, /one copy too many/],
  ["probe ip n1 7, rest, by-hand ip n1, start ip n2", NO_OBJECTION],
  [`${STRAY}, look ip n1, start ip n2`, /one copy too many/],
  [`${STRAY}, patrol ip n1 1, start ip n2`, /one copy too many/],
  ["looks, look ip n1 7, by-hand ip n1, start ip n2", NO_OBJECTION],
  ["looks, patrol ip n1 7, start db n1, by-hand ip n1, start ip n2", /one copy too many/],
  ["looks, look ip n1 7, by-hand ip n1, rest, start ip n2", /one copy too many/],
  [`${STRAY}, look ip n1 1, start ip n2`, NO_OBJECTION],
  [`${STRAY}, look ip n1 5, rest, rest, start ip n2`, /one copy too many/],
  [`${STRAY}, look ip n3 1, start ip n2`, /one copy too many/],
  [`${STRAY}, ask ip n1, wait, start ip n2`, /one copy too many/],
  [`${STRAY}, ask ip n1, wait, wait, start ip n2`, NO_OBJECTION],
  [`${STRAY}, ask app n1, wait, wait, start ip n2`, NO_OBJECTION],
  [`${STRAY}, unreachable n1, start ip n2`, NO_OBJECTION],
  [`${STRAY}, add-twin, start twin n1, look ip n1, start ip n2`, NO_OBJECTION],
  ["looks, look ip n1 1, off n1", /a healthy node is switched off/],
  [`${REPLICAS}, start disk n1, by-hand app n1, stop disk n1`, /under a user/],
  [`${REPLICAS}, start disk n1, look app n1 7, by-hand app n1, stop disk n1`, NO_OBJECTION],
  [`${REPLICAS}, look db n2, hand-promote db n2, demote db n1, promote db n1`, NO_OBJECTION],
  [
    `${REPLICAS}, hand-promote db n2, monitor db n1 8, demote db n1, promote db n1`,
    /one promotion/,
  ],
  [`${SWITCHED}, monitor db n2 8, demote db n2`, /the only primary is not adopted/],
  [`${SWITCHED}, look db n1 1, demote db n2`, NO_OBJECTION],
  [`${UNMANAGED}, lost n2, unreachable n2, manage app, start app n1`, /one copy too many/],
])("looks: %s: %s", (events, want) => {
  expect(verdictOf(events)).toMatch(want);
});

const RAN = "start ip n2, stop ip n2";
const FENCED = "start ip n2, stop ip n2 1, off n2, wait, wait";
const OLD_FAILURE = "start ip n1, fence-unmanaged, monitor ip n1 7";

test.each([
  ["start ip n1 1, stop ip n1 1, off n1", /stop of ip on n1, which has never run/],
  [`${RAN}, start ip n1 1, stop ip n1 1, off n1`, NO_OBJECTION],
  [`${RAN}, start ip n1 2, stop ip n1 1, off n1`, /whose start was rejected/],
  ["start ip n1, start ip n1 2, stop ip n1 2, off n1", NO_OBJECTION],
  ["start ip n2, probe ip n1 1, stop ip n1 1, off n1", /which runs elsewhere/],
  ["start ip n2, probe ip n1 1, stop ip n1 1, stop ip n2, off n1", /which runs elsewhere/],
  ["start ip n2, probe ip n1 1, stop ip n1 1, stop ip n2, stop ip n1 1, off n1", NO_OBJECTION],
  ["start ip n1, probe ip n1 0 new, stop ip n1 0 new, also-stop ip n1 1, off n1", /former def/],
  ["start ip n1, probe ip n1 0 new, stop ip n1 1 new, off n1", NO_OBJECTION],
  [`${FENCED}, start ip n1 1, stop ip n1 1, off n1`, /which has cost a node already/],
  [`${FENCED}, start ip n1, stop ip n1 1, off n1`, NO_OBJECTION],
  [`${OLD_FAILURE}, hand-start ip n1, monitor ip n1, fence-managed, off n1`, /that has ended/],
  [`${OLD_FAILURE}, fence-managed, probe ip n1 7, off n1`, NO_OBJECTION],
  ["probe disk n1 7, probe app n1 1, stop app n1", /for want of its provider/],
  ["by-hand disk n1, probe disk n1, probe app n1 1, stop app n1", NO_OBJECTION],
  [`${UP}, stop app n1, stop disk n1, probe app n1 1, stop app n1`, NO_OBJECTION],
  ["probe disk n1 7, unmanage app, manage app, probe app n1 1, stop app n1", NO_OBJECTION],
])("failed stops: %s: %s", (events, want) => {
  expect(verdictOf(`looks, ${events}`)).toMatch(want);
});

test("with require-all=false, only the last active alternative is in use", () => {
  const constraint = `<rsc_order>
    <resource_set sequential="false" require-all="false"><resource_ref id="app"/><resource_ref id="disk"/></resource_set>
    <resource_set><resource_ref id="ip"/></resource_set>
  </rsc_order>`;
  const events = `${UP}, start ip n1, stop app n1, stop disk n1`;
  expect(verdictOf(events, { constraint })).toMatch(/stop of disk on n1 while ip is started/);
});

test.each([
  ["ip", "n1", /^$/],
  ["ip", "n2", /unexplained refusal: start of ip on n3, but ip is not on n2/],
  ["db", "n1", /unexplained refusal: start of db on n3 would break no rule/],
])("a start of %s that is refused for a holder on %s: %s", (resource, node, want) => {
  const refusals = [{ task: "start", resource, node: "n3", holders: [{ resource, node }] }];
  expect(verdictOf(`${UP}, start ip n1, monitor ip n1`, { refusals })).toMatch(want);
});

test("the judge imports no code of the product", () => {
  const folder = new URL(".", import.meta.url);
  const imported = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts") && !name.endsWith(".test.ts"))
    .map((name) => new URL(name, folder))
    .flatMap((file) =>
      [...readFileSync(file, "utf8").matchAll(/^import (?!type )[^;]* from "(.*)";/gm)]
        .map(([, path]) => path!)
        .filter(
          (path) => !path.startsWith(".") || !new URL(path, file).href.startsWith(folder.href),
        ),
    );
  expect(imported).toEqual(["../../checks/violation.ts"]);
});

test("every exception has its input for crm_simulate", () => {
  const inputs = readdirSync(new URL("../../../testdata/pacemaker", import.meta.url));
  for (const name of Object.keys({ ...EARLY_STARTS, ...EARLY_STOPS }))
    expect(inputs).toContain(`${name}.xml`);
});
