/** Pacemaker Explained, "Nodes" and "Alerts". */
import {
  type Scenario,
  awaitCall,
  command,
  configure,
  crash,
  local,
  order,
  scenario,
  startNode,
  stopNode,
  together,
  wait,
} from "../scenario.ts";
import { placed, primitive, setNodeAttribute, setTransient, standby } from "./phrases.ts";

const A = configure(placed("@a"));
const NEEDS_PING = configure(
  placed("@a"),
  "location @l @a rule -inf: defined @ping and @ping number:lt 1",
);

const ATTRIBUTES: readonly Scenario[] = [
  scenario("standby", [A, standby("node1"), standby("node1", "off")]),
  scenario("standby-until-restart", [
    A,
    command("crm_standby --node node1 --lifetime reboot --update on"),
    stopNode("node1"),
    startNode("node1"),
  ]),
  scenario("node-maintenance", [
    A,
    setNodeAttribute("node1", "maintenance", "true"),
    crash("@a"),
    setNodeAttribute("node1", "maintenance", "false"),
  ]),
  scenario("node-maintenance-during-start", [
    together(
      order("@a", "start", { seconds: 3 }),
      A,
      awaitCall("@a", "start"),
      setNodeAttribute("node1", "maintenance", "true"),
    ),
    setNodeAttribute("node1", "maintenance", "false"),
  ]),
  scenario("node-restart-clears-attributes", [
    A,
    together(setTransient("node1", "@mark", "1"), crash("@a")),
    stopNode("node1"),
    startNode("node1"),
  ]),
  scenario("node-restart-in-maintenance-mode", [
    A,
    configure("property maintenance-mode=true"),
    stopNode("node1"),
    startNode("node1"),
    configure("property maintenance-mode=false"),
  ]),
  local("transient-attribute", [
    NEEDS_PING,
    setTransient("node1", "@ping", "0"),
    command("attrd_updater --name @ping --delete", "node1"),
  ]),
  local("private-attribute", [NEEDS_PING, setTransient("node1", "@ping", "0", "--private")]),
  scenario("dampening", [
    NEEDS_PING,
    together(setTransient("node1", "@ping", "0", "--delay 4s"), wait(5_000), { delayMs: 2_500 }),
  ]),
  scenario("dampening-hides-a-blip", [
    NEEDS_PING,
    together(setTransient("node1", "@ping", "1", "--delay 4s"), wait(5_000)),
    together(
      setTransient("node1", "@ping", "0", "--delay 4s"),
      setTransient("node1", "@ping", "1", "--delay 4s"),
      wait(5_000),
    ),
  ]),
];

const health = (value: string): ReturnType<typeof command> =>
  setTransient("node1", "#health-@disk", value);
const HEALTH: readonly Scenario[] = [
  ...["migrate-on-red", "only-green"].map((strategy) =>
    scenario(`health-${strategy}`, [
      configure(
        `property node-health-strategy=${strategy}`,
        placed("@a"),
        placed("@b", { meta: "allow-unhealthy-nodes=true" }),
      ),
      health("yellow"),
      health("red"),
      health("green"),
    ]),
  ),
  scenario("health-progressive", [
    configure(
      "property node-health-strategy=progressive node-health-base=10 node-health-green=1 " +
        "node-health-yellow=-5 node-health-red=-50",
      placed("@a"),
    ),
    health("yellow"),
    health("red"),
  ]),
  scenario("health-custom", [
    configure(
      "property node-health-strategy=custom",
      placed("@a"),
      "location @l @a rule -inf: #health-@disk eq red",
    ),
    health("red"),
  ]),
];

const alert = (text: string): string => `alert @alert /usr/local/bin/twin-alert ${text}`;
const ALERTS: readonly Scenario[] = [
  scenario("alert-recipients", [
    configure(
      alert(
        "attributes TWIN_shared=1 meta timestamp-format=literal timeout=5s " +
          "to { @first attributes TWIN_own=2 } to { @second }",
      ),
    ),
    configure("primitive @a ocf:twin:recorder"),
  ]),
  scenario("alert-filter", [
    configure(alert("select attributes { @wanted } to @filtered")),
    together(
      configure(primitive("@a")),
      setTransient("node1", "@wanted", "1"),
      setTransient("node1", "@other", "1"),
    ),
  ]),
  scenario("alert-disabled", [
    configure(alert("meta enabled=false to @silent")),
    configure("primitive @a ocf:twin:recorder"),
  ]),
  scenario("alert-agent-fails", [
    configure(alert("to @failing")),
    together(
      order("@failing", "resource", { exit: 1 }),
      configure("primitive @a ocf:twin:recorder"),
      wait(4_000),
    ),
  ]),
];

export const NODES_AND_ALERTS: readonly Scenario[] = [...ATTRIBUTES, ...HEALTH, ...ALERTS];
