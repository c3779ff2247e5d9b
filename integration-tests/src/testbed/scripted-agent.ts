/** A resource agent whose monitor runs a script that the test can change at any time. */
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testAgents } from "./test-cluster.ts";

export interface ScriptedAgent {
  readonly name: string;
  /** The directory that holds only this agent. */
  readonly directory: string;
  /** Makes the next monitor of `resource` execute `script`, once. */
  onNextMonitor(resource: string, script: string): void;
}

/** `dir` is the test cluster's directory. */
export function installScriptedAgent(dir: string): ScriptedAgent {
  const directory = join(testAgents(dir), "test");
  const next = join(dir, "next-monitor");
  mkdirSync(directory, { recursive: true });
  const agent = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="Scripted"><parameters>
  <parameter name="config"/><parameter name="licence" private="1"/></parameters>
  <actions><action name="promote"/><action name="demote"/></actions></resource-agent>' ;;
start) : > "$state" ;;
stop) rm -f "$state" ;;
monitor)
  [ -e "$state" ] || exit 7
  if mv ${next}.$OCF_RESOURCE_INSTANCE "$state.script" 2>/dev/null; then . "$state.script"; fi ;;
esac
`;
  writeFileSync(join(directory, "Scripted"), agent, { mode: 0o755 });
  return {
    name: "ocf:test:Scripted",
    directory,
    onNextMonitor(resource, script) {
      writeFileSync(`${next}.new`, `${script}\n`);
      renameSync(`${next}.new`, `${next}.${resource}`);
    },
  };
}
