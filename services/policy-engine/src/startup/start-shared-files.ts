/** Gives the policy-engine access to this node's copies of the shared files. */
import type { Engine, FilePorts } from "@quorate/policy-engine";
import { type QuorateConfig, configFileOf, namedFiles, witnessesOf } from "@quorate/runtime";
import type { Requests } from "../calls/submit-to-log.ts";
import { filePorts } from "../files/file-ports.ts";
import { LocalFiles } from "../files/local-files.ts";
import type { StartOptions } from "./start-options.ts";

export interface SharedFiles {
  readonly local: LocalFiles;
  readonly ports: FilePorts;
}

export function startSharedFiles(
  { config, live, clock, shutdown }: StartOptions,
  engine: Pick<Engine, "replica">,
  requests: Requests,
): SharedFiles {
  const local = new LocalFiles({
    cib: () => engine.replica.cib,
    ownPaths: () => ownPaths(live.present),
  });
  const isWitness = (): boolean => witnessesOf(live.present).includes(config.node);
  const ports = filePorts({ config, files: local, requests, clock, isWitness });
  shutdown.on("shared files", () => ports.close());
  return { local, ports };
}

function ownPaths(config: QuorateConfig): readonly string[] {
  const { data, run, keyFile, agentEnvironment } = config.paths;
  const named = namedFiles(config, "policy-engine").map(({ file }) => file);
  const program = [process.execPath, import.meta.dirname];
  return [data, run, keyFile, agentEnvironment, configFileOf(process.env), ...named, ...program];
}
