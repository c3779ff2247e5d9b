import { expect, test } from "vitest";
import { foldText } from "@quorate/terminal";
import { hasColours, paintStatus } from "./status-colours.ts";

const NAMES: Readonly<Record<string, string>> = { "32": "green", "1;31": "red", "33": "yellow" };
const escapes = /\p{Cc}\[([\d;]+)m/gu;
const readable = (text: string): string =>
  text.replaceAll(escapes, (_, code: string) => (code === "0" ? "</>" : `<${NAMES[code]}>`));

const STATUS = `Cluster Summary:
  * Cluster: web
  * Current DC: node1 (feature level 9) - partition with quorum
  * 5 resource instances configured (1 DISABLED)

  *** Fencing is DISABLED: the resources of a lost node may run twice, and destroy their data

Node List:
  * Node node2: UNCLEAN (offline)
    * reason: peer is no longer part of the cluster
  * Node node4: standby
  * Online: [ node1 FAILED ]
  * OFFLINE: [ node3 ]
  * Fence check passed: [ node1 (12m ago) node3 (FAILS) ]

Full List of Resources:
  * Resource Group: site:
    * web_ip\t(ocf:heartbeat:IPaddr2):\t Started node1
    * web\t(ocf:heartbeat:nginx):\t FAILED node1 (blocked)
  * FAILED\t(ocf:heartbeat:Dummy):\t Stopped
  * off\t(ocf:heartbeat:Dummy):\t Stopped (disabled)
  * lost\t(ocf:heartbeat:Dummy):\t Started node2 (UNCLEAN)
  * slow\t(systemd:nginx):\t Starting node1
  * Clone Set: all [one]:
    * Started: [ node1 ]
    * Stopped: [ node3 ]

Failed Resource Actions:
  * web_monitor_10000 on node1 'not running' (7)`;

test("colours states, but not names that look like states", () => {
  expect(readable(paintStatus(STATUS, 200))).toMatchInlineSnapshot(`
    "Cluster Summary:
      * Cluster: web
      * Current DC: node1 (feature level 9) - <green>partition with quorum</>
      * 5 resource instances configured <yellow>(1 DISABLED)</>

    <red>  *** Fencing is DISABLED: the resources of a lost node may run twice, and destroy their data</>

    Node List:
      * Node node2: <red>UNCLEAN (offline)</>
        * reason: peer is no longer part of the cluster
      * Node node4: <yellow>standby</>
      * <green>Online</>: [ node1 FAILED ]
      * <red>OFFLINE</>: [ node3 ]
      * Fence check passed: [ node1 (12m ago) node3 <red>(FAILS)</> ]

    Full List of Resources:
      * Resource Group: site:
        * web_ip	(ocf:heartbeat:IPaddr2):	 <green>Started node1</>
        * web	(ocf:heartbeat:nginx):	 <red>FAILED node1 (blocked)</>
      * FAILED	(ocf:heartbeat:Dummy):	 <red>Stopped</>
      * off	(ocf:heartbeat:Dummy):	 <yellow>Stopped (disabled)</>
      * lost	(ocf:heartbeat:Dummy):	 <red>Started node2 (UNCLEAN)</>
      * slow	(systemd:nginx):	 <yellow>Starting node1</>
      * Clone Set: all [one]:
        * <green>Started</>: [ node1 ]
        * <red>Stopped</>: [ node3 ]

    <red>Failed Resource Actions:</>
      * web_monitor_10000 on node1 'not running' (7)"
  `);
});

test("keeps the text and its colour when a line wraps", () => {
  const text = paintStatus(STATUS, 50);
  expect(text.replaceAll(escapes, "")).toBe(foldText(STATUS, 50));
  const lines = readable(text).split("\n");
  expect(lines).toContain("<red>      node may run twice, and destroy their data</>");
  expect(lines).toContain("<green>      partition with quorum</>");
  expect(lines).toContain("  * lost (ocf:heartbeat:Dummy): <red>Started node2</>");
  expect(lines).toContain("Node List:");
});

test.each([
  [{}, true, true],
  [{}, false, false],
  [{ NO_COLOR: "1" }, true, false],
  [{ NO_COLOR: "" }, true, true],
  [{ TERM: "dumb" }, true, false],
])("%o, terminal %s: colours %s", (env, isTerminal, expected) => {
  expect(hasColours(env, isTerminal)).toBe(expected);
});
