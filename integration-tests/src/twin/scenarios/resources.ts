/** Pacemaker Explained, "Resources", "Rules" and "Reusing Parts of the Configuration". */
import {
  type Scenario,
  awaitCall,
  command,
  configure,
  crash,
  fail,
  launch,
  local,
  order,
  scenario,
  together,
  wait,
} from "../scenario.ts";
import {
  cleanup,
  placed,
  preference,
  primitive,
  refresh,
  setMeta,
  setNodeAttribute,
  standby,
} from "./phrases.ts";

const A = configure(placed("@a"));
const DISABLE = setMeta("@a", "target-role", "Stopped");

const META_ATTRIBUTES: readonly Scenario[] = [
  local("target-role", [
    configure(placed("@a", { meta: "target-role=Stopped" })),
    setMeta("@a", "target-role", "Started"),
    DISABLE,
  ]),
  ...["is-managed=false", "maintenance=true"].map((pair) =>
    local(`resource-${pair.replace("=", "-")}`, [
      A,
      configure(primitive("@a", { meta: pair })),
      crash("@a"),
      A,
    ]),
  ),
  scenario("resource-maintenance-during-start", [
    together(
      order("@a", "start", { seconds: 3 }),
      A,
      awaitCall("@a", "start"),
      setMeta("@a", "maintenance", "true"),
    ),
    setMeta("@a", "maintenance", "false"),
  ]),
  scenario("disabled-during-start", [
    together(order("@a", "start", { seconds: 3 }), A, awaitCall("@a", "start"), DISABLE),
  ]),
  local("stickiness", [
    configure(placed("@a", { meta: "resource-stickiness=100" })),
    command("crm_resource -r @a --ban --node node1"),
    command("crm_resource -r @a --clear"),
    setMeta("@a", "resource-stickiness", "0"),
  ]),
  ...["stop_start", "stop_only", "block", "stop_unexpected"].map((value) =>
    scenario(`multiple-active-${value.replace("_", "-")}`, [
      together(
        launch("@a", "node1"),
        launch("@a", "node2"),
        configure(placed("@a", { meta: `multiple-active=${value}` })),
        // Both cluster managers would start it again at their next decision
        value === "stop_only" ? { waitMs: 4_000, isStuck: true } : {},
      ),
    ]),
  ),
  local("found-running-elsewhere", [together(launch("@a", "node3"), A)]),
  local("found-running-in-place", [together(launch("@a", "node1"), A)]),
  scenario("resource-defaults", [
    configure("rsc_defaults migration-threshold=1 resource-stickiness=100", placed("@a")),
    crash("@a"),
    cleanup("@a"),
  ]),
];

const ORPHANS: readonly Scenario[] = [
  local("orphan-stopped", [A, configure("delete @a-first @a-second @a")]),
  scenario("orphan-kept", [
    configure("property stop-orphan-resources=false", placed("@a")),
    configure("delete @a-first @a-second @a"),
    configure("property stop-orphan-resources=true"),
  ]),
  scenario("orphan-monitor-kept", [
    configure("property stop-orphan-actions=false", placed("@a")),
    configure("primitive @a ocf:twin:recorder"),
  ]),
  local("deleted-and-created-again", [A, configure("delete @a-first @a-second @a"), A]),
];

const PARAMETERS: readonly Scenario[] = [
  local("parameter-with-shell-characters", [
    configure(placed("@a", { params: `fixed='a b $HOME "c" \`id\` ü;<&>' tunable=""` })),
  ]),
  scenario("parameter-by-node-rule", [
    configure(
      "primitive @a ocf:twin:recorder params 2: rule #uname eq node2 fixed=special " +
        "params 1: fixed=usual op monitor interval=1s",
      preference("@a"),
    ),
    standby("node1"),
  ]),
  scenario("template", [
    configure(
      "rsc_template @t ocf:twin:recorder params fixed=1 op monitor interval=1s",
      "xml <primitive id='@a' template='@t'/>",
      preference("@a"),
    ),
    configure("rsc_template @t ocf:twin:recorder params fixed=2 op monitor interval=1s"),
  ]),
  scenario("rule-by-node-attribute", [
    configure(primitive("@a"), "location @l @a rule -inf: not_defined @rack or @rack number:lt 2"),
    setNodeAttribute("node2", "@rack", "1"),
    setNodeAttribute("node2", "@rack", "10"),
  ]),
  scenario("rule-by-date", [
    configure(placed("@a"), "location @past @a rule -inf: date lt 2020-01-01"),
    configure("location @now @a rule -inf: #uname eq node1 and date gt 2020-01-01"),
  ]),
  scenario("move-expires", [
    A,
    command("crm_resource -r @a --move --node node2 --lifetime PT10S"),
    together({ until: "^runs a on node1" }),
  ]),
  local("discovery-never", [
    together(
      launch("@a", "node3"),
      configure(placed("@a"), "location @blind @a resource-discovery=never -inf: node3"),
    ),
    refresh("@a"),
  ]),
];

const SCRIPT = configure(placed("@a", { agent: "lsb:twin-script" }));
const UNIT = configure(placed("@a", { agent: "systemd:twin-unit" }));
const STANDARDS: readonly Scenario[] = [
  scenario("lsb", [SCRIPT, crash("script"), standby("node1"), DISABLE]),
  scenario("lsb-start-fails", [together(fail("script", "start"), SCRIPT)]),
  scenario("lsb-status-exits-1", [SCRIPT, fail("script", "status", 1)]),
  scenario("lsb-status-exits-4", [SCRIPT, fail("script", "status", 4)]),
  scenario("lsb-missing", [configure(placed("@a", { agent: "lsb:twin-missing" }))]),
  scenario("systemd", [UNIT, standby("node1"), DISABLE]),
  scenario("systemd-stopped-by-hand", [
    UNIT,
    together(command("systemctl stop twin-unit", "node1"), wait(2_500)),
  ]),
  scenario("systemd-daemon-killed", [
    UNIT,
    together(command("systemctl kill --signal KILL twin-unit", "node1"), wait(2_500)),
  ]),
  scenario("systemd-start-fails", [together(fail("unit", "start"), UNIT)]),
  scenario("systemd-missing", [configure(placed("@a", { agent: "systemd:twin-missing" }))]),
  scenario("service-standard", [configure(placed("@a", { agent: "service:twin-unit" })), DISABLE]),
];

export const RESOURCES: readonly Scenario[] = [
  ...META_ATTRIBUTES,
  ...ORPHANS,
  ...PARAMETERS,
  ...STANDARDS,
];
