/** Readies a node for its first copy: the port, and the files that belong to this node. */
import { listensEverywhere, replicationLogin, withSettings } from "../config-text.ts";
import { host } from "../host.ts";
import type { CopyingJob, CreateJob, DebianCluster } from "../job.ts";
import { LOCAL, configFile, debianServer } from "../layout.ts";
import type { Task } from "../task.ts";
import { hasOwnData, setAside } from "./data-directory.ts";
import { type StepInput, type StepResult, fail } from "./step.ts";

const ESSENTIAL = ["listen_addresses", "hot_standby", "wal_log_hints", "stats_temp_directory"];

export function* prepareNode(input: StepInput<CopyingJob>): Task<StepResult> {
  const { job, node } = input;
  const displaced = job.displaced[node];
  const text = displaced === undefined ? "" : yield* displace(input, displaced);
  yield* writeNodeFiles(input);
  yield* host.write(configFile(job.server, LOCAL.startMode), "disabled\n");
  return { text };
}

export function* writeNodeFiles({ job, node }: StepInput<CopyingJob>): Task {
  const { server, address } = job;
  yield* host.makeDirectory(server.configDirectory, 0o755);
  const disk = yield* host.diskOf(server.dataDirectory);
  yield* host.write(configFile(server, LOCAL.disk), `${disk}\n`);
  yield* host.makeDirectory(configFile(server, "conf.d"), 0o755);
  const login = replicationLogin(server, address, node);
  const comment = "# Written by `quorate database` for this node. Do not share it.\n";
  const text = withSettings(comment, { primary_conninfo: login });
  yield* host.write(configFile(server, LOCAL.node), text);
}

/** A later line, such as one at the end of postgresql.conf, would cut the standbys off. */
export function* requireOwnSettings({ job, node }: StepInput<CreateJob>): Task {
  const { server, address, settings } = job;
  const wanted = {
    ...Object.fromEntries(Object.entries(settings).filter(([name]) => ESSENTIAL.includes(name))),
    primary_conninfo: replicationLogin(server, address, node),
    primary_slot_name: "",
  };
  for (const [name, value] of Object.entries(wanted)) {
    const found = yield* host.configured(name);
    if (name === "listen_addresses" ? !listensEverywhere(found, address) : found !== value) {
      const files = `the files in ${server.configDirectory} or postgresql.auto.conf`;
      fail(`${files} set ${name}, which replication needs for itself. Remove your line`);
    }
  }
}

export function* setStartMode(cluster: string, mode: string): Task {
  yield* host.write(configFile(debianServer(cluster, 0), LOCAL.startMode), `${mode}\n`);
}

/** Stops Debian's empty default server. If it has the path of the new copy, it is renamed. */
function* displace(
  input: StepInput<CopyingJob>,
  { name, dataDirectory }: DebianCluster,
): Task<string> {
  const isInTheWay = dataDirectory === input.job.server.dataDirectory;
  if ((yield* host.list(dataDirectory)) === null || (isInTheWay && (yield* hasOwnData(input))))
    return "";
  const before = yield* host.findCluster(name);
  const inUse = `the server ${name} is no longer empty. Move it to another port and directory`;
  if (before?.isEmpty !== true) fail(inUse);
  if (!isInTheWay && before.startMode === "disabled" && !before.isRunning) return "";
  yield* host.controlCluster(name, "stop");
  if ((yield* host.findCluster(name))?.isEmpty !== true) {
    if (before.isRunning) yield* host.controlCluster(name, "start");
    fail(inUse);
  }
  yield* setStartMode(name, "disabled");
  if (!isInTheWay) return `stopped the empty server ${name}, and kept its files`;
  return `stopped the empty server ${name}, and kept it as ${yield* setAside(input, "empty")}`;
}
