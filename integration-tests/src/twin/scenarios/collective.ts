/** Pacemaker Explained, "Collective Resources" and "Resource Constraints". */
import {
  type Scenario,
  command,
  configure,
  crash,
  fail,
  launch,
  loseNode,
  order,
  scenario,
  startNode,
  together,
  wait,
} from "../scenario.ts";
import {
  cleanup,
  placed,
  preference,
  primitive,
  promotable,
  setMeta,
  setParameter,
  setTransient,
  standby,
} from "./phrases.ts";

const CHAIN = { dependent: [["a", "b", "c"]] };
const MEMBERS = ["@a", "@b", "@c"].map((id) => primitive(id)).join("\n");
const GROUP = configure(MEMBERS, "group @g @a @b @c", preference("@g"));

const GROUPS: readonly Scenario[] = [
  scenario("group", [GROUP, standby("node1"), setMeta("@g", "target-role", "Stopped")], CHAIN),
  scenario("group-member-crashes", [GROUP, crash("@b"), cleanup("@g")], CHAIN),
  scenario("group-member-cannot-start", [together(fail("@c", "start"), GROUP)], CHAIN),
  scenario("group-member-disabled", [GROUP, setMeta("@b", "target-role", "Stopped")], CHAIN),
  scenario("group-member-reconfigured", [GROUP, setParameter("@a", "fixed", "1")], CHAIN),
  scenario("group-unordered", [
    configure(MEMBERS, "group @g @a @b @c meta ordered=false", preference("@g")),
    crash("@a"),
  ]),
  scenario(
    "group-not-collocated",
    [configure(MEMBERS, "group @g @a @b @c meta collocated=false"), crash("@b")],
    CHAIN,
  ),
  scenario(
    "member-not-critical",
    [
      configure(
        primitive("@a"),
        primitive("@b", { meta: "critical=false migration-threshold=1" }),
        "group @g @a @b",
        preference("@g"),
      ),
      crash("@b"),
    ],
    CHAIN,
  ),
];

const clone = (id: string, meta: string): string =>
  `${primitive(id)}\nclone ${id}-clone ${id} meta ${meta}`;

const CLONES: readonly Scenario[] = [
  scenario("clone-max", [
    configure(clone("@a", "clone-max=2")),
    setMeta("@a-clone", "clone-max", "3"),
    setMeta("@a-clone", "clone-max", "0"),
  ]),
  scenario("clone-unique", [
    configure(clone("@a", "globally-unique=true clone-max=4 clone-node-max=2")),
    crash("@a:1"),
    standby("node1"),
  ]),
  scenario(
    "clone-ordered",
    [
      configure(clone("@a", "ordered=true globally-unique=true")),
      setMeta("@a-clone", "target-role", "Stopped"),
    ],
    { dependent: [["a:0", "a:1", "a:2"]] },
  ),
  scenario("clone-notifications", [
    configure(clone("@a", "notify=true")),
    standby("node1"),
    standby("node1", "off"),
    setMeta("@a-clone", "target-role", "Stopped"),
  ]),
  scenario("clone-instance-crashes", [configure(clone("@a", "notify=true")), crash("@a", "node2")]),
  scenario("clone-notification-fails", [
    configure(clone("@a", "notify=true")),
    together(fail("@a", "notify", 1, "node2"), standby("node1")),
  ]),
  ...["true", "false"].map((value) =>
    scenario(`clone-interleave-${value}`, [
      configure(
        clone("@a", `interleave=${value}`),
        clone("@b", `interleave=${value}`),
        "order @o Mandatory: @a-clone @b-clone",
      ),
      crash("@a", "node2"),
    ]),
  ),
  scenario("clone-min", [
    configure(clone("@a", "clone-min=3"), placed("@b"), "order @o Mandatory: @a-clone @b"),
    standby("node3"),
    standby("node3", "off"),
  ]),
  scenario("cloned-group", [
    configure(primitive("@a"), primitive("@b"), "group @g @a @b", "clone @g-clone @g"),
    crash("@a", "node1"),
  ]),
];

const NOTIFIED = configure(promotable("@a", "notify=true"));
const PLAIN = configure(promotable("@a"));
const PROMOTABLES: readonly Scenario[] = [
  scenario("promotion", [NOTIFIED, setMeta("@a-clone", "target-role", "Stopped")]),
  scenario("promotion-score-changes", [NOTIFIED, setTransient("node3", "master-@a", "100")]),
  scenario("promotion-score-deleted", [
    PLAIN,
    command("crm_attribute --promotion=@a --node node1 --delete"),
  ]),
  scenario("promoted-instance-crashes", [NOTIFIED, crash("@a", "node1")]),
  scenario("promoted-instance-fails", [PLAIN, fail("@a", "monitor", 9)]),
  scenario("promoted-behind-the-cluster", [
    PLAIN,
    together(launch("@a", "node2", "promoted"), wait(2_000)),
  ]),
  scenario("promote-fails", [
    together(fail("@a", "promote"), configure(promotable("@a", "migration-threshold=1"))),
  ]),
  scenario("demote-fails", [PLAIN, together(fail("@a", "demote"), standby("node1"))]),
  scenario("promoted-max", [
    configure(promotable("@a", "promoted-max=2 promoted-node-max=1")),
    setMeta("@a-clone", "target-role", "Unpromoted"),
  ]),
  scenario("promoted-node-lost", [NOTIFIED, loseNode("node1"), startNode("node1")]),
  scenario(
    "follows-promoted-role",
    [
      configure(
        promotable("@a"),
        primitive("@b"),
        "colocation @with inf: @b @a-clone:Promoted",
        "order @after Mandatory: @a-clone:promote @b:start",
      ),
      setTransient("node2", "master-@a", "100"),
    ],
    CHAIN,
  ),
];

const ordered = (text: string): ReturnType<typeof configure> =>
  configure(placed("@a"), placed("@b"), `order @o ${text}`);

const CONSTRAINTS: readonly Scenario[] = [
  scenario("order-mandatory", [ordered("Mandatory: @a @b"), crash("@a")], CHAIN),
  scenario("order-optional", [ordered("Optional: @a @b"), crash("@a")], CHAIN),
  scenario("order-serialize", [ordered("Serialize: @a @b")], { countsConcurrency: "start" }),
  scenario(
    "order-asymmetric",
    [ordered("Mandatory: @a @b symmetrical=false"), setMeta("@a", "target-role", "Stopped")],
    CHAIN,
  ),
  scenario(
    "order-after-failed-start",
    [together(order("@a", "start", { exit: 1 }), ordered("Mandatory: @a @b")), cleanup("@a")],
    CHAIN,
  ),
  scenario("anti-colocation", [
    configure(placed("@a"), placed("@b"), "colocation @apart -inf: @b @a"),
    standby("node1"),
  ]),
];

export const COLLECTIVE: readonly Scenario[] = [
  ...GROUPS,
  ...CLONES,
  ...PROMOTABLES,
  ...CONSTRAINTS,
];
