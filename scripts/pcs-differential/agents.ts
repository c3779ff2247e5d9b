/**
 * The agents that the recorded pcs saw. `testdata/agents.json` has only the names of their
 * parameters (`!` marks a required one, `*` a unique one) and the times of their actions.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { testdata } from "./cases.ts";

interface Agent {
  readonly parameters: string;
  /** `NAME ATTRIBUTE=VALUE ...` for each action. */
  readonly actions: readonly string[];
}

/**
 * Writes a script for each agent that prints its metadata, and a node configuration that names
 * them. Returns the path of the configuration.
 */
export function installAgents(directory: string): string {
  const agents = JSON.parse(readFileSync(testdata("agents.json"), "utf8")) as Record<string, Agent>;
  for (const [name, agent] of Object.entries(agents)) {
    const file = join(directory, ...name.split(":"));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `#!/bin/sh\necho '${metadataOf(name, agent)}'\n`, { mode: 0o755 });
  }
  const paths = { ocfAgents: [join(directory, "ocf")], fenceAgents: [join(directory, "stonith")] };
  const nodes = [{ name: "ash", address: "127.0.0.1" }];
  const nats = { servers: ["nats://127.0.0.1:4222"] };
  const file = join(directory, "quorate.yaml");
  writeFileSync(file, JSON.stringify({ cluster: "test", node: "ash", nodes, nats, paths }));
  return file;
}

function metadataOf(name: string, { parameters, actions }: Agent): string {
  const parameterXml = parameters.split(" ").map((word) => {
    const flags = `required="${Number(word.includes("!"))}" unique="${Number(word.includes("*"))}"`;
    return `<parameter name="${word.replaceAll(/[!*]/g, "")}" ${flags}/>`;
  });
  const actionXml = actions.map(
    (text) => `<action ${`name=${text}`.replaceAll(/=(\S+)/g, '="$1"')}/>`,
  );
  const parts =
    `<parameters>${parameterXml.join("")}</parameters>` +
    `<actions>${actionXml.join("")}</actions>`;
  return `<resource-agent name="${name}">${parts}</resource-agent>`;
}
