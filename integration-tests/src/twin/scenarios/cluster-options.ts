/** Pacemaker Explained, "Cluster-Wide Configuration" and "Utilization and Placement Strategy". */
import {
  type Scenario,
  awaitCall,
  command,
  configure,
  crash,
  fail,
  launch,
  order,
  scenario,
  startNode,
  stopNode,
  together,
  wait,
} from "../scenario.ts";
import { placed, primitive, promotable, standby } from "./phrases.ts";

const THREE = ["@a", "@b", "@c"];
const MAINTENANCE = configure("property maintenance-mode=true");
const NO_MAINTENANCE = configure("property maintenance-mode=false");
const CONCURRENCY = { countsConcurrency: "start" };
const CAPACITIES = ["node1", "node2", "node3"].map(
  (node, at) => `node ${node} utilization cpu=${[2, 4, 0][at]}`,
);
const sized = (id: string, cpu: number, priority = 0): string =>
  `primitive ${id} ocf:twin:recorder meta priority=${priority} utilization cpu=${cpu}`;

const SCHEDULING: readonly Scenario[] = [
  scenario("maintenance-mode", [configure(placed("@a")), MAINTENANCE, crash("@a"), NO_MAINTENANCE]),
  scenario("maintenance-mode-during-stop", [
    configure(placed("@a")),
    together(
      order("@a", "stop", { seconds: 3 }),
      standby("node1"),
      awaitCall("@a", "stop"),
      command("crm_attribute --name maintenance-mode --update true"),
    ),
    NO_MAINTENANCE,
  ]),
  scenario("stop-all-resources", [
    configure(placed("@a"), promotable("@b")),
    configure("property stop-all-resources=true"),
    configure("property stop-all-resources=false"),
  ]),
  scenario("opt-in-cluster", [
    configure("property symmetric-cluster=false", primitive("@a")),
    configure("location @l @a 0: node2"),
  ]),
  scenario("start-failure-not-fatal", [
    together(fail("@a", "start"), configure("property start-failure-is-fatal=false", placed("@a"))),
  ]),
  scenario("no-startup-probes", [
    together(
      launch("@a", "node2"),
      configure("property enable-startup-probes=false", placed("@a")),
    ),
  ]),
  ...["utilization", "balanced", "minimal"].map((strategy) =>
    scenario(`placement-${strategy}`, [
      configure(`property placement-strategy=${strategy}`, ...CAPACITIES, sized("@a", 2)),
      configure(sized("@b", 4, 10), sized("@c", 2, 5)),
    ]),
  ),
  ...["batch-limit", "node-action-limit"].map((name) =>
    scenario(
      name,
      [
        configure(`property ${name}=1`),
        together(
          ...THREE.map((id) => order(id, "start", { seconds: 0.5 })),
          configure(...THREE.map((id) => placed(id))),
        ),
      ],
      CONCURRENCY,
    ),
  ),
  scenario(
    "migration-limit",
    [
      configure(
        "property migration-limit=1",
        ...THREE.map((id) => placed(id, { meta: "allow-migrate=true" })),
      ),
      together(...THREE.map((id) => order(id, "migrate_to", { seconds: 1 })), standby("node1")),
    ],
    { countsConcurrency: "migrate_to" },
  ),
  scenario("transition-delay", [
    together(configure("property transition-delay=4s", placed("@a")), wait(6_000)),
    together(standby("node1"), wait(6_000), { delayMs: 2_500 }),
  ]),
  scenario("site-name", [
    configure(
      "property site-name=north",
      placed("@a"),
      "location @l @a rule -inf: #site-name eq south",
    ),
    configure("property site-name=south"),
  ]),
];

/** Without quorum the state is read on the last node, whose peers have left cleanly. */
const QUORUM: readonly Scenario[] = ["stop", "freeze", "ignore", "demote", "fence"].map((policy) =>
  scenario(
    `no-quorum-policy-${policy}`,
    [
      configure(
        `property no-quorum-policy=${policy}`,
        placed("@a"),
        placed("@free", { meta: "requires=nothing" }),
        promotable("@b"),
      ),
      stopNode("node3"),
      // Quorate waits 15 s for a service that may be restarting, and then for `pause-tolerance`
      together(stopNode("node2"), wait(26_000), { until: "", isStuck: true }),
      ...(policy === "fence" ? [] : [together(startNode("node2"), wait(3_000))]),
    ],
    { observer: "node1" },
  ),
);

const SHUTDOWN: readonly Scenario[] = [
  scenario("shutdown-lock", [
    configure("property shutdown-lock=true", placed("@a"), primitive("@b"), "clone @b-clone @b"),
    stopNode("node1"),
    startNode("node1"),
  ]),
  scenario("shutdown-lock-released", [
    configure("property shutdown-lock=true", placed("@a")),
    stopNode("node1"),
    command("crm_resource -r @a --refresh --node node1"),
  ]),
  scenario("shutdown-lock-limit", [
    configure("property shutdown-lock=true shutdown-lock-limit=20s", placed("@a")),
    stopNode("node1"),
    together({ until: "^runs a on node2" }),
  ]),
];

export const CLUSTER_OPTIONS: readonly Scenario[] = [...SCHEDULING, ...QUORUM, ...SHUTDOWN];
