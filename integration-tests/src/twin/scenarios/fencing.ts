/** Pacemaker Explained, "Fencing". */
import {
  type Scenario,
  type Step,
  command,
  configure,
  loseNode,
  order,
  scenario,
  startNode,
  stopNode,
  together,
  untilFenced,
  wait,
} from "../scenario.ts";
import { device, placed, setParameter, standby } from "./phrases.ts";

const A = configure(placed("@a"));
const FENCED_FIRST = { dependent: [["a", "power", "one", "two", "disk"]] };
/** Fences node1 without the wait for its loss. */
const TERMINATE = together(
  command("crm_attribute --type status --node node1 --name terminate --update true"),
  untilFenced("node1"),
);
/** Long enough for both cluster managers to report that no device can fence the node. */
const NO_DEVICE = { waitMs: 22_000, isStuck: true };
/** Quorate needs a further flag. */
const CONFIRM = "stonith_admin --confirm node1";
const broken = (id: string): Step =>
  together(...["reboot", "off"].map((action) => order(id, action, { exit: 1, isLasting: true })));
const fencing = (name: string, steps: readonly Step[]): Scenario =>
  scenario(name, steps, FENCED_FIRST);

const LOSS: readonly Scenario[] = [
  fencing("node-loses-power", [A, loseNode("node1"), startNode("node1")]),
  fencing("node-loses-network", [A, loseNode("node1", "unplug")]),
  fencing("standby-node-lost", [A, standby("node1"), loseNode("node1", "unplug")]),
  fencing("fencing-action-off", [
    configure("property stonith-action=off stonith-timeout=40s", placed("@a")),
    TERMINATE,
  ]),
  fencing("fencing-disabled", [
    configure("property stonith-enabled=false", placed("@a")),
    together(loseNode("node1"), { until: "^runs a on node2" }),
  ]),
  fencing("fenced-by-administrator", [
    A,
    together(command("stonith_admin --reboot node1"), untilFenced("node1")),
  ]),
  fencing("fencing-confirmed-by-administrator", [
    configure(device("@one", "pcmk_host_list=node2,node3"), placed("@a")),
    together(loseNode("node1"), { until: "^node node1: .*unclean" }, NO_DEVICE),
    together(
      command(`${CONFIRM} 2> /dev/null || ${CONFIRM} --yes-i-have-checked-that-it-is-off`),
      untilFenced("node1"),
    ),
  ]),
  scenario("requires-quorum-only", [
    configure(
      device("@one", "pcmk_host_list=node2,node3"),
      placed("@a"),
      placed("@b", { meta: "requires=quorum" }),
    ),
    together(loseNode("node1"), { until: "^runs b on node2" }, NO_DEVICE),
  ]),
  fencing("node-lost-in-maintenance-mode", [
    A,
    configure("property maintenance-mode=true"),
    together(loseNode("node1"), { until: "^node node1: .*unclean", isStuck: true }),
    together(configure("property maintenance-mode=false"), untilFenced("node1")),
  ]),
  // A majority does not wait
  fencing("priority-fencing-delay", [
    configure(
      "property priority-fencing-delay=25s concurrent-fencing=false startup-fencing=true",
      placed("@a", { meta: "priority=10" }),
    ),
    together(loseNode("node1", "unplug"), { delayMs: 24_000 }),
  ]),
];

const DEVICES: readonly Scenario[] = [
  fencing("device-host-map", [
    configure(
      device("@one", "pcmk_host_map='node1:1;node2:2' pcmk_host_argument=outlet note='a b'"),
      placed("@a"),
    ),
    TERMINATE,
  ]),
  fencing("device-reboot-action", [
    configure(device("@one", "pcmk_reboot_action=cycle"), placed("@a")),
    TERMINATE,
  ]),
  fencing("device-delay", [
    configure(device("@one", "pcmk_delay_base=5s"), placed("@a")),
    together(TERMINATE, { delayMs: 4_000 }),
  ]),
  fencing("device-disabled", [
    configure(device("@one", "", { meta: "target-role=Stopped" }), device("@two"), placed("@a")),
    TERMINATE,
  ]),
  fencing("fencing-level-fails", [
    configure(
      device("@one", "pcmk_reboot_retries=1 pcmk_off_retries=1"),
      device("@two"),
      "fencing_topology node1: @one @two",
      placed("@a"),
    ),
    together(broken("@one"), TERMINATE),
  ]),
  fencing("fencing-level-with-two-devices", [
    configure(device("@one"), device("@two"), "fencing_topology node1: @one,@two", placed("@a")),
    TERMINATE,
  ]),
  scenario("device-fails-to-start", [
    together(
      order("@one", "monitor", { exit: 1, isLasting: true, node: "node3" }),
      configure(device("@one", "pcmk_monitor_retries=1")),
    ),
  ]),
];

const DISK = device("@disk", "", { agent: "fence_twin_storage", meta: "provides=unfencing" });
const UNFENCING: readonly Scenario[] = [
  fencing("unfencing-at-start", [configure(DISK), A, stopNode("node1"), startNode("node1")]),
  scenario("unfencing-after-change", [
    configure(DISK),
    A,
    together(setParameter("@disk", "note", "changed"), wait(2_000)),
  ]),
  fencing("unfencing-after-fencing", [
    configure(DISK, device("@one"), "fencing_topology @disk,@one"),
    A,
    TERMINATE,
    startNode("node1"),
  ]),
];

export const FENCING: readonly Scenario[] = [...LOSS, ...DEVICES, ...UNFENCING];
