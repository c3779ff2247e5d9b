/** The suite `unit-resources` runs the same decisions against a real systemd. */
import { describe, expect, test } from "vitest";
import { bootHazard, bootLinksOf, definitionHazards } from "./unit-hazards.ts";
import { launcherWarning } from "./unit-launchers.ts";
import { type Relation, scopeOf, widenScope } from "./unit-scope.ts";
import { stopOrderOf } from "./unit-shutdown.ts";
import { type UnitStatus, parseUnitStatuses } from "./unit-status.ts";
import {
  NO_REQUESTS,
  type Observation,
  type ObservedUnit,
  type UnitStep,
  afterRequest,
  monitorStep,
  startStep,
  stopStep,
} from "./unit-steps.ts";
import { slowStopWarning, stopTimeoutMs } from "./unit-stop-time.ts";
import { defaultControlGroups, survivorsOf } from "./unit-survivors.ts";

const TRUE = "Type=oneshot;ExecStart={ path=/bin/true }";

/** `properties` are lines of `systemctl show`, separated by semicolons. */
function unit(id: string, state: string, properties = ""): UnitStatus {
  const lines = ["LoadState=loaded", ...properties.split(";").filter((line) => line !== "")];
  const output = `${lines.join("\n")}\nId=${id}\nActiveState=${state}\n`;
  return parseUnitStatuses([id], output)!.get(id)!;
}

const byId = (...units: UnitStatus[]): Map<string, UnitStatus> =>
  new Map(units.map((one) => [one.id, one]));

describe("the output of systemctl show", () => {
  test("is split into units, although a command line contains an empty line", () => {
    const first =
      "ExecStart={ path=/bin/sh ; argv[]=a\n\nb }\n" +
      'Id=a.service\nActiveState=active\nJob=7\nTriggers="x\\\\x2dy.mount"';
    const statuses = parseUnitStatuses(
      ["alias", "b"],
      `${first}\n\nId=b\nActiveState=failed\nJob=\n`,
    );
    expect(statuses?.get("alias")).toMatchObject({
      id: "a.service",
      job: "7",
      triggers: ["x\\x2dy.mount"],
    });
    expect(statuses?.get("b")).toMatchObject({ activity: "stopped", job: null });
  });

  test.each(["", "Id=a\n", "Id=a\nActiveState=new\n"])("%j gives no state", (output) => {
    expect(parseUnitStatuses(["a"], output)).toBeNull();
  });
});

describe("the survivors of a stopped unit", () => {
  const MAIN = "ExecMainPID=10;ExecMainStartTimestampMonotonic=5000000";
  const main = { pid: 10, name: "main", startedMs: 4_990, isBlocked: false };
  const child = { pid: 11, name: "child", startedMs: 9_000, isBlocked: false };
  const names = (found: readonly string[]): string =>
    found.map((one) => one.split(" ")[0]).join(" ");

  test.each([
    { properties: `KillMode=control-group;${MAIN}`, want: "main child" },
    { properties: `KillMode=mixed;${MAIN}`, want: "main child" },
    { properties: `KillMode=process;${MAIN}`, want: "main" },
    { properties: `KillMode=none;${MAIN}`, want: "main" },
    { properties: `KillMode=process;SourcePath=/etc/init.d/a;${MAIN}`, want: "main child" },
    { properties: "KillMode=process;Type=forking", want: "main child" },
    { properties: "KillMode=process;Type=oneshot", want: "" },
  ])("with $properties are: $want", ({ properties, want }) => {
    const processes = { inGroup: [main, child], isPopulated: true, withMainPid: main };
    expect(names(survivorsOf(unit("a.service", "failed", properties), processes))).toBe(want);
  });

  test("include a daemon that never wrote its PID file, unless the unit stopped long ago", () => {
    const processes = { inGroup: [child], isPopulated: true, withMainPid: null };
    const found = (state: string, wasActive: boolean): string => {
      const status = unit("a.service", state, "KillMode=process;Type=forking;PIDFile=/run/a.pid");
      return names(survivorsOf(status, processes, wasActive));
    };
    expect([found("failed", false), found("inactive", true)]).toEqual(["child", "child"]);
    expect(found("inactive", false)).toBe("");
  });

  test("include a main process outside the group, but not a later process with its pid", () => {
    const status = unit("a.service", "failed", MAIN);
    const empty = { inGroup: [], isPopulated: false };
    expect(names(survivorsOf(status, { ...empty, withMainPid: main }))).toBe("main");
    expect(survivorsOf(status, { ...empty, withMainPid: { ...main, startedMs: 9_000 } })).toEqual(
      [],
    );
  });

  test("include the helpers of a mount only if it has failed", () => {
    const processes = { inGroup: [child], isPopulated: true, withMainPid: null };
    expect(survivorsOf(unit("a.mount", "inactive"), processes)).toEqual([]);
    expect(names(survivorsOf(unit("a.mount", "failed"), processes))).toBe("child");
  });

  test("are looked for in the unit's slice if systemd has forgotten the group", () => {
    const [group] = defaultControlGroups(unit("db@1.service", "failed", "Slice=system-db.slice"));
    expect(group).toBe("/system.slice/system-db.slice/db@1.service");
  });
});

test("the scope leaves out automounts, and triggers that are resources", () => {
  const web = unit(
    "web.service",
    "active",
    "ConsistsOf=a.service;TriggeredBy=b.timer c.socket d.automount",
  );
  const scope = widenScope(scopeOf(web.id), byId(web), (name) => name === "c.socket");
  expect(Object.fromEntries(scope)).toEqual({
    "web.service": "self",
    "a.service": "member",
    "b.timer": "trigger",
  });
  const ofResources = widenScope(scopeOf(web.id), byId(web), () => true);
  expect([...ofResources.keys()]).toEqual(["web.service"]);
});

describe("the order of a stop at shutdown", () => {
  const others = byId(
    unit("shutdown.target", "inactive", "Job=1;Before=final.target"),
    unit("quorate-leave.service", "deactivating", "Job=2"),
    unit("quorate-shutdown.service", "deactivating", "Job=3"),
    unit("docker.service", "active", "Job=4;Before=quorate-shutdown.service shutdown.target"),
    unit("libvirtd.service", "inactive", "Before=quorate-leave.service"),
    unit("user.service", "deactivating", "Job=5;Before=user.service shutdown.target"),
  );

  test.each([
    { before: "shutdown.target user.service", want: "free" },
    { before: "quorate-leave.service", want: "after-leave" },
    { before: "quorate-shutdown.service", want: "after-leave" },
    { before: "docker.service other.service", want: "after-leave" },
    { before: "libvirtd.service", want: "free" },
    { before: "other.service", want: "unknown" },
  ])("is $want with Before=$before", ({ before, want }) => {
    expect(stopOrderOf(unit("web.service", "active", `Before=${before}`), others).kind).toBe(want);
  });
});

describe("the next step", () => {
  const as = (relation: Relation, status: UnitStatus, ...survivors: string[]): ObservedUnit => ({
    relation,
    status,
    survivors,
  });
  const web = (state: string, properties = "", ...survivors: string[]): ObservedUnit =>
    as("self", unit("web.service", state, properties), ...survivors);
  const seen = (self: ObservedUnit, ...related: ObservedUnit[]): Observation => ({
    self,
    related,
    isComplete: true,
    stoppedAfterLeave: new Set(),
  });
  const calls = (step: UnitStep): readonly string[] =>
    step.kind === "request"
      ? step.calls.map((call) => call.join(" ").replace(/.*--no-block /, ""))
      : [];
  const afterJob7 = afterRequest(NO_REQUESTS, seen(web("deactivating", "Job=7")), true);
  const member = (state: string, properties = ""): ObservedUnit =>
    as("member", unit("db.service", state, properties));

  test.each([
    { name: "waits for its job", now: seen(web("deactivating", "Job=7")), want: "wait" },
    { name: "repeats a cancelled job", now: seen(web("active")), want: "request" },
    { name: "replaces another job", now: seen(web("activating", "Job=8")), want: "request" },
    { name: "cancels a queued start", now: seen(web("inactive", "Job=8")), want: "request" },
    { name: "waits for a survivor", now: seen(web("failed", "", "db")), want: "wait" },
    {
      name: "waits for a member",
      now: seen(web("inactive"), member("deactivating", "Job=7")),
      want: "wait",
    },
    {
      name: "waits for unknown units",
      now: { ...seen(web("inactive")), isComplete: false },
      want: "wait",
    },
    { name: "succeeds", now: seen(web("failed"), member("inactive")), want: "stopped" },
  ])("of a stop $name", ({ now, want }) => {
    expect(stopStep(now, afterJob7).kind).toBe(want);
  });

  test("of a stop fails when no request has had an effect", () => {
    const many = { ...afterJob7, count: 10 };
    expect(stopStep(seen(web("active")), many).kind).toBe("failed");
    const upholder = as("upholder", unit("up.target", "active"));
    expect(stopStep(seen(web("failed"), upholder), many).kind).toBe("failed");
  });

  test("of a stop includes the triggers, which at shutdown do not wait for other units", () => {
    const now = seen(web("active"), as("trigger", unit("web.socket", "active")));
    expect(calls(stopStep(now, NO_REQUESTS))).toEqual(["stop -- web.socket web.service"]);
    const stoppedAfterLeave = new Set(["web.socket"]);
    const [, second] = calls(stopStep({ ...now, stoppedAfterLeave }, NO_REQUESTS));
    expect(second).toBe("--job-mode=ignore-dependencies stop -- web.socket");
  });

  test("of a start resets the start limit, and restores the enabled triggers", () => {
    const enabled = as("trigger", unit("web.socket", "inactive", "WantedBy=sockets.target"));
    const now = seen(web("inactive"), enabled, as("trigger", unit("web.timer", "inactive")));
    expect(calls(startStep(now, NO_REQUESTS))).toEqual([
      "reset-failed -- web.service",
      "start -- web.socket web.service",
    ]);
  });

  test.each([
    { name: "a queued start", now: seen(web("inactive", "Job=8")), want: "wait" },
    { name: "a survivor", now: seen(web("failed", "", "db")), want: "failed" },
    {
      name: "a wrapper's running member",
      now: seen(web("inactive", TRUE), member("active")),
      want: "failed",
    },
    {
      name: "a daemon's running member",
      now: seen(web("inactive"), member("active")),
      want: "stopped",
    },
  ])("of a probe that finds $name is: $want", ({ now, want }) => {
    expect(monitorStep(now).kind).toBe(want);
  });
});

describe("hazards", () => {
  const BOOT = "multi-user.target";
  const LINK = `/etc/systemd/system/${BOOT}.wants/named.service`;

  test("a wrapper is reported with the units that do the work", () => {
    const [hazard] = definitionHazards(
      unit("db.service", "active", `${TRUE};ConsistsOf=db@1.service`),
    );
    expect(hazard?.remedy).toBe("use systemd:db@1 instead");
    expect(
      definitionHazards(
        unit("nfs.service", "active", "Type=oneshot;ExecStart={ path=/sbin/nfsd }"),
      ),
    ).toEqual([]);
  });

  test("a unit starts at boot only if a chain of dependencies leads to the default target", () => {
    const instance = unit("db@1.service", "inactive", "WantedBy=db.service");
    const links = (wantedBy: string): readonly string[] => {
      const all = byId(
        instance,
        unit("db.service", "inactive", `WantedBy=${wantedBy}`),
        unit(BOOT, "active"),
        unit("other.target", "inactive"),
      );
      return bootLinksOf(instance, all, BOOT).map((link) => link.unit.id);
    };
    expect(links(BOOT)).toEqual(["db.service"]);
    expect(links("other.target")).toEqual([]);
  });

  test.each([
    {
      name: "named.service",
      link: LINK,
      isLinkedUnit: false,
      want: /^systemctl disable --now named/,
    },
    { name: "bind9.service", link: LINK, isLinkedUnit: false, want: `rm ${LINK} && ` },
    { name: "named.service", link: LINK, isLinkedUnit: true, want: `rm ${LINK} && ` },
    {
      name: "named.service",
      link: LINK.replace("/etc", "/lib"),
      isLinkedUnit: false,
      want: `ln -s /dev/null ${LINK} && `,
    },
  ])("the remedy for $name with $link is $want", ({ name, want, ...files }) => {
    const named = unit("named.service", "inactive");
    expect(bootHazard(name, named, { unit: named, target: BOOT }, files).remedy).toMatch(want);
  });
});

test.each([
  { properties: "TimeoutStopUSec=1min 30s", wantS: 100 },
  { properties: "TimeoutStopUSec=5s;ExecStop={ path=/bin/a }", wantS: 100 },
  { properties: "TimeoutStopUSec=5min", wantS: 310 },
  { properties: "TimeoutStopUSec=2min 500ms", wantS: 131 },
  { properties: "TimeoutStopUSec=1min;ExecStop={ path=/a };ExecStopPost={ path=/b }", wantS: 190 },
  { properties: "TimeoutUSec=3min", wantS: 190 },
  { properties: "TimeoutStopUSec=1h", wantS: 540 },
  { properties: "TimeoutStopUSec=infinity", wantS: 540 },
  { properties: "", wantS: 100 },
  { properties: "Type=simple;KillMode=control-group;TimeoutStopUSec=1min 30s", wantS: 190 },
  { properties: "Type=simple;KillMode=mixed;TimeoutStopUSec=1min 30s", wantS: 100 },
  { properties: "Type=oneshot;KillMode=control-group;TimeoutStopUSec=1min 30s", wantS: 100 },
  { properties: "KillMode=control-group;TimeoutUSec=1min 30s", wantS: 100 },
])("the stop of a unit with $properties gets $wantS s", ({ properties, wantS }) => {
  expect(stopTimeoutMs([unit("a.service", "inactive", properties)])).toBe(wantS * 1_000);
});

test("a unit may wait for its members, which may stop in parallel", () => {
  const units = ["a", "b", "c"].map((id) =>
    unit(`${id}.service`, "active", "TimeoutStopUSec=2min"),
  );
  expect(stopTimeoutMs(units)).toBe(250_000);
});

test.each([
  { properties: "TimeoutStopUSec=infinity", warns: true },
  { properties: "TimeoutStopUSec=8min 51s", warns: true },
  { properties: "TimeoutStopUSec=8min 50s", warns: false },
  { properties: "TimeoutStopUSec=5min;ExecStop={ path=/a }", warns: true },
  {
    properties: "TimeoutStopUSec=5min;ExecStop={ path=/a };SourcePath=/etc/init.d/a",
    warns: false,
  },
  { properties: "TimeoutStopUSec=1h;SourcePath=/etc/init.d/a", warns: true },
])("a stop beyond the limit: $warns for $properties", ({ properties, warns }) => {
  const warning = slowStopWarning([unit("a.service", "inactive", properties)]);
  expect(warning).toEqual(warns ? expect.stringContaining("op stop timeout=TIME") : null);
});

describe("launchers", () => {
  const GENERATED = "Type=forking;RemainAfterExit=yes;SourcePath=/etc/init.d/a";
  const DEBIAN = ". /lib/lsb/init-functions";
  const HEADER_WITH_PID_FILE = "### BEGIN INIT INFO\n# pidfile: /run/a.pid\n### END INIT INFO";

  test.each([
    ["Type=oneshot;RemainAfterExit=yes;ExecStart={ path=/bin/docker }", null, "Type=exec"],
    ["Type=oneshot;RemainAfterExit=yes;PIDFile=/run/a.pid", null, "Remove that setting"],
    [`${GENERATED};PIDFile=/run/a.pid`, null, "Remove that setting"],
    ["LoadState=not-found", `${HEADER_WITH_PID_FILE}\n${DEBIAN}`, "# pidfile:"],
    [GENERATED, null, "# pidfile:"],
    [GENERATED, DEBIAN, "# pidfile:"],
    ["LoadState=not-found", DEBIAN, "# pidfile:"],
  ])("%s with the script %s gets a warning that names %s", (properties, script, remedy) => {
    expect(launcherWarning(unit("a.service", "inactive", properties), script)).toContain(remedy);
  });

  test.each([
    ["a daemon", "Type=forking;RemainAfterExit=no", null],
    ["a wrapper, which has a warning of its own", `${TRUE};RemainAfterExit=yes`, null],
    ["a script with a status action of its own", GENERATED, "status) pidof a"],
    ["a script that bypasses systemd", GENERATED, `SYSTEMCTL_SKIP_REDIRECT=1\n${DEBIAN}`],
    ["a new script with a PID file", "LoadState=not-found", `# pidfile: /run/a.pid\n${DEBIAN}`],
  ])("%s gets none", (_, properties, script) => {
    expect(launcherWarning(unit("a.service", "inactive", properties), script)).toBeNull();
  });
});
