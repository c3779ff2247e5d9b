/**
 * One file to which the fence devices and the resource `db` append what really happened to them. It
 * shows the order of their actions independently of what the cluster reports.
 */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testAgents } from "../testbed/test-cluster.ts";

/** A resource agent that appends `start on NODE` and `stop on NODE`. */
export const JOURNALLED_AGENT = "ocf:test:Journalled";

export interface Journal {
  readonly file: string;
  append(line: string): void;
  lines(): readonly string[];
  clear(): void;
}

/** Also installs `JOURNALLED_AGENT`. `dir` is the test cluster's directory. */
export function makeJournal(dir: string): Journal {
  const file = join(dir, "journal");
  const agent = `#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="Journalled"><parameters/><actions/></resource-agent>' ;;
start) : > "$state" && echo "start on $(hostname)" >> ${file} ;;
stop) rm -f "$state" && echo "stop on $(hostname)" >> ${file} ;;
monitor) [ -e "$state" ] || exit 7 ;;
esac
`;
  const provider = join(testAgents(dir), "test");
  mkdirSync(provider, { recursive: true });
  writeFileSync(join(provider, "Journalled"), agent, { mode: 0o755 });
  writeFileSync(file, "");
  return {
    file,
    append: (line) => appendFileSync(file, `${line}\n`),
    lines: () => readFileSync(file, "utf8").split("\n").slice(0, -1),
    clear: () => writeFileSync(file, ""),
  };
}
