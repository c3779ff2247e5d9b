/** A resource agent whose start lasts as long as the test wants, and which records its calls. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testAgents } from "./test-cluster.ts";

export interface GatedAgent {
  readonly name: string;
  /** Makes the starts of `resource` wait until `release`. A monitor meanwhile reports "stopped". */
  hold(resource: string): void;
  release(resource: string): void;
  /** Returns "starting NODE", "started NODE" and "stopped NODE", in their order across all nodes. */
  calls(resource: string): readonly string[];
}

/** `dir` is the test cluster's directory. */
export function installGatedAgent(dir: string): GatedAgent {
  const directory = join(testAgents(dir), "test");
  const [gate, log] = [join(dir, "gate"), join(dir, "gated-calls")];
  mkdirSync(directory, { recursive: true });
  writeFileSync(log, "");
  const agent = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
record() { echo "$OCF_RESOURCE_INSTANCE $1 $OCF_RESKEY_CRM_meta_on_node" >> "${log}"; }
case $1 in
meta-data) echo '<resource-agent name="Gated"><parameters/><actions/></resource-agent>' ;;
start)
  record starting
  while [ -e "${gate}.$OCF_RESOURCE_INSTANCE" ]; do sleep 0.2; done
  : > "$state"
  record started ;;
stop) rm -f "$state"; record stopped ;;
monitor) [ -e "$state" ] || exit 7 ;;
esac
`;
  writeFileSync(join(directory, "Gated"), agent, { mode: 0o755 });
  return {
    name: "ocf:test:Gated",
    hold: (resource) => writeFileSync(`${gate}.${resource}`, ""),
    release: (resource) => rmSync(`${gate}.${resource}`, { force: true }),
    calls: (resource) =>
      readFileSync(log, "utf8")
        .split("\n")
        .filter((line) => line.startsWith(`${resource} `))
        .map((line) => line.slice(resource.length + 1)),
  };
}
