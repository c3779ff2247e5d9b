/** Pacemaker Explained, "Resource Operations". */
import {
  type Scenario,
  command,
  configure,
  crash,
  fail,
  launch,
  local,
  order,
  scenario,
  startNode,
  together,
  untilFenced,
  wait,
} from "../scenario.ts";
import {
  cleanup,
  placed,
  preference,
  primitive,
  promotable,
  refresh,
  setMeta,
  setParameter,
  standby,
} from "./phrases.ts";

const A = configure(placed("@a"));
const DISABLE = setMeta("@a", "target-role", "Stopped");

const EXIT_CODES: readonly Scenario[] = [
  ...[1, 2, 3, 4, 5, 6, 7, 8, 9, 42, 190, 191].map((code) =>
    local(`monitor-exits-${code}`, [A, fail("@a", "monitor", code), cleanup("@a")]),
  ),
  ...[1, 2, 3, 4, 5, 6, 7].map((code) =>
    local(`start-exits-${code}`, [together(fail("@a", "start", code), A), cleanup("@a")]),
  ),
  ...[1, 2, 5, 6].map((code) =>
    local(`probe-exits-${code}`, [together(fail("@a", "probe", code), A)]),
  ),
  local("monitor-keeps-exiting-190", [
    A,
    order("@a", "monitor", { exit: 190, isLasting: true, node: "node1" }),
  ]),
  local("agent-missing", [configure(placed("@a", { agent: "ocf:twin:missing" }))]),
];

const ON_FAIL: readonly Scenario[] = [
  ...["ignore", "block", "stop", "restart"].map((value) =>
    local(`monitor-on-fail-${value}`, [
      configure(placed("@a", { monitor: `on-fail=${value}` })),
      crash("@a"),
      cleanup("@a"),
    ]),
  ),
  ...["ignore", "block", "stop"].map((value) =>
    local(`start-on-fail-${value}`, [
      together(
        fail("@a", "start"),
        configure(placed("@a", { more: `op start interval=0 on-fail=${value}` })),
      ),
    ]),
  ),
  ...["ignore", "block"].map((value) =>
    local(`stop-on-fail-${value}`, [
      configure(placed("@a", { more: `op stop interval=0 on-fail=${value}` })),
      together(fail("@a", "stop"), DISABLE),
      cleanup("@a"),
    ]),
  ),
  scenario("monitor-on-fail-standby", [
    configure(placed("@a", { monitor: "on-fail=standby" }), placed("@b")),
    crash("@a"),
    cleanup("@a"),
  ]),
  scenario("monitor-on-fail-demote", [
    configure(promotable("@a", "", "on-fail=demote")),
    together(fail("@a", "monitor", 9), wait(1_500)),
  ]),
  scenario("monitor-on-fail-fence", [
    configure(placed("@a", { monitor: "on-fail=fence" }), placed("@b")),
    together(crash("@a"), untilFenced("node1")),
    startNode("node1"),
  ]),
  scenario("stop-fails", [A, together(fail("@a", "stop"), standby("node1"), untilFenced("node1"))]),
  scenario("stop-fails-without-fencing", [
    configure("property stonith-enabled=false", placed("@a")),
    together(fail("@a", "stop"), DISABLE),
    cleanup("@a"),
  ]),
];

const TIMEOUTS: readonly Scenario[] = [
  local("start-times-out", [
    together(
      order("@a", "start", { seconds: 60, node: "node1" }),
      configure(placed("@a", { more: "op start interval=0 timeout=3s" })),
    ),
  ]),
  local("monitor-times-out", [
    configure(placed("@a", { monitor: "timeout=3s" })),
    together(order("@a", "monitor", { seconds: 60, node: "node1" }), wait(4_500)),
  ]),
  local("stop-times-out", [
    configure(placed("@a", { more: "op stop interval=0 timeout=3s on-fail=block" })),
    together(order("@a", "stop", { seconds: 60, node: "node1" }), DISABLE),
  ]),
  scenario("operation-defaults", [
    configure("op_defaults timeout=33s on-fail=stop", placed("@a")),
    crash("@a"),
  ]),
  scenario("start-delay", [
    together(configure(placed("@a", { more: "op start interval=0 start-delay=5s" })), {
      delayMs: 4_000,
    }),
  ]),
];

const MONITORS: readonly Scenario[] = [
  local("process-environment", [configure(placed("@a", { params: "records_process=1" }))]),
  local("monitor-depths", [
    configure(placed("@a", { more: "op monitor interval=2s OCF_CHECK_LEVEL=10" })),
    together(fail("@a", "monitor10"), wait(3_000)),
  ]),
  local("monitor-disabled", [
    A,
    configure(primitive("@a", { monitor: "enabled=false" })),
    crash("@a"),
    configure(primitive("@a", { monitor: "enabled=true" })),
  ]),
  local("monitor-interval-changed", [
    A,
    configure("primitive @a ocf:twin:recorder op monitor interval=2s"),
  ]),
  local("monitor-timeout-changed", [A, configure(primitive("@a", { monitor: "timeout=25s" }))]),
  local("monitor-of-stopped-role", [
    configure(
      placed("@a", { meta: "target-role=Stopped", more: "op monitor interval=2s role=Stopped" }),
    ),
    together(launch("@a", "node2"), wait(3_000)),
  ]),
  local("interval-origin", [
    together(configure(placed("@a", { monitor: "interval-origin=2020-01-01" })), wait(2_000)),
  ]),
  local("custom-recurring-action", [
    configure(placed("@a", { more: "op verify interval=2s" })),
    together(fail("@a", "verify"), wait(3_000)),
  ]),
  local("record-pending-off", [
    configure(placed("@a", { more: "op start interval=0 record-pending=false" })),
    crash("@a"),
  ]),
];

const FAILURES: readonly Scenario[] = [
  local("migration-threshold", [
    configure(placed("@a", { meta: "migration-threshold=2" })),
    crash("@a"),
    crash("@a"),
    cleanup("@a"),
  ]),
  scenario("failure-timeout", [
    configure(placed("@a", { meta: "migration-threshold=1 failure-timeout=10s" })),
    crash("@a"),
    together({ until: "^runs a on node1" }),
  ]),
  local("start-fails-everywhere", [
    together(order("@a", "start", { exit: 1 }), A),
    command("crm_resource -r @a --cleanup --node node2"),
  ]),
  local("corrected-after-not-configured", [
    together(fail("@a", "start", 6), A),
    setParameter("@a", "fixed", "right"),
  ]),
  local("failure-reported-by-hand", [A, command("crm_resource -r @a --fail --node node1")]),
  local("refresh-finds-crash", [
    configure("primitive @a ocf:twin:recorder", preference("@a")),
    crash("@a"),
    refresh("@a"),
  ]),
];

const RELOAD: readonly Scenario[] = [
  ...["recorder", "legacy", "plain"].map((type) =>
    local(`parameters-changed-${type}`, [
      configure(placed("@a", { agent: `ocf:twin:${type}`, params: "fixed=1 tunable=1" })),
      setParameter("@a", "tunable", "2"),
      setParameter("@a", "fixed", "2"),
    ]),
  ),
  local("reload-fails", [
    configure(placed("@a", { params: "tunable=1" })),
    together(fail("@a", "reload-agent"), setParameter("@a", "tunable", "2")),
  ]),
  local("reload-after-refresh", [
    configure(placed("@a", { params: "tunable=1" })),
    refresh("@a"),
    setParameter("@a", "tunable", "2"),
  ]),
  local("agent-changed", [A, configure(primitive("@a", { agent: "ocf:twin:plain" }))]),
];

const MIGRATABLE = configure(placed("@a", { meta: "allow-migrate=true" }));
const MOVE = command("crm_resource -r @a --move --node node2");
const MIGRATION: readonly Scenario[] = [
  scenario("migration", [MIGRATABLE, MOVE, command("crm_resource -r @a --clear")]),
  scenario("migrate-to-fails", [MIGRATABLE, together(fail("@a", "migrate_to"), MOVE)]),
  scenario("migrate-from-fails", [
    MIGRATABLE,
    together(fail("@a", "migrate_from", 1, "node2"), MOVE),
  ]),
  scenario(
    "migration-above-moving-resource",
    [
      configure(
        placed("@b"),
        primitive("@a", { meta: "allow-migrate=true" }),
        "colocation @with inf: @a @b",
        "order @after Mandatory: @b @a",
      ),
      standby("node1"),
    ],
    { dependent: [["a", "b"]] },
  ),
];

export const OPERATIONS: readonly Scenario[] = [
  ...EXIT_CODES,
  ...ON_FAIL,
  ...TIMEOUTS,
  ...MONITORS,
  ...FAILURES,
  ...RELOAD,
  ...MIGRATION,
];
