/**
 * A switch with one storage port per node. The ports are network interfaces of the test's own
 * namespace, which Net-SNMP's snmpd manages through its own IF-MIB. They carry no traffic.
 */
import { spawn } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { onTestFinished } from "vitest";
import { runSnmpd } from "@quorate/fixtures/snmpd";
import { ip } from "../testbed/bridge.ts";
import { type FencingCluster, NODES } from "./fencing-cluster.ts";

const SNMP_PORT = 1162;
/** A line of `ip -oneline monitor link`, with the port's node and its flags. */
const PORT_STATE = /^\d+: san-(\w+)@\S+ <([^>]*)>/;

/**
 * Returns the statement of the `fence_ifmib` device `switch`. Appends `close port of NODE` and
 * `open port of NODE` to the journal. The switch is removed when the calling test ends.
 */
export async function startStorageSwitch(cluster: FencingCluster): Promise<string> {
  const { hostAddress, dir } = cluster.layout;
  const { snmpd: program, snmpTools } = cluster.fencePrograms;
  for (const node of NODES) {
    await ip("link", "add", `san-${node}`, "up", "type", "veth", "peer", "name", `hba-${node}`);
    onTestFinished(() => ip("link", "del", `san-${node}`));
  }
  journalPortChanges(cluster);
  const snmpd = await runSnmpd({
    program,
    dir: mkdtempSync(join(dir, "switch-")),
    lines: [`agentaddress udp:${hostAddress}:${SNMP_PORT}`, "rwcommunity private"],
  });
  onTestFinished(snmpd.close);
  const tools = ["snmpget", "snmpset", "snmpwalk"].map(
    (tool) => `${tool}_path=${join(snmpTools, tool)}`,
  );
  const map = NODES.map((node) => `${node}:san-${node}`).join(";");
  return (
    `primitive switch stonith:fence_ifmib params ip=${hostAddress} ipport=${SNMP_PORT} ` +
    `community=private ${tools.join(" ")} pcmk_host_map="${map}"`
  );
}

function journalPortChanges({ journal }: FencingCluster): void {
  const closed = new Set<string>();
  const args = ["-oneline", "monitor", "link"];
  const monitor = spawn("ip", args, { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void monitor.kill());
  createInterface({ input: monitor.stdout }).on("line", (line) => {
    const [, node, flags = ""] = PORT_STATE.exec(line) ?? [];
    const isClosed = !flags.split(",").includes("UP");
    if (node === undefined || isClosed === closed.has(node)) return;
    if (isClosed) closed.add(node);
    else closed.delete(node);
    journal.append(`${isClosed ? "close" : "open"} port of ${node}`);
  });
}
