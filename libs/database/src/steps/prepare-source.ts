/** Makes the server that the others copy, or opens an existing one to them. */
import {
  STANDBY_NAMES,
  clusterRules,
  defaultRules,
  splitRules,
  standbyNames,
  withSettings,
} from "../config-text.ts";
import { type SharedText, host } from "../host.ts";
import type { Adoption, CreateJob } from "../job.ts";
import { LOCAL, SHARED, clusterOf, configFile, isSharedName } from "../layout.ts";
import type { Task } from "../task.ts";
import { makeData } from "./data-directory.ts";
import { requireOwnSettings, setStartMode, writeNodeFiles } from "./prepare-node.ts";
import { type StepInput, type StepResult, awaitNone, fail } from "./step.ts";

const RECOVERY_MS = 3_600_000;

export function* prepareSource(input: StepInput<CreateJob>): Task<StepResult> {
  const { server, origin } = input.job;
  const text = yield* origin.kind === "new" ? create(input, origin) : open(input, origin);
  yield* host.storePassword(configFile(server, LOCAL.password));
  yield* host.grantReplication();
  const control = yield* host.readControl(server.dataDirectory);
  if (control === null) fail(`${server.dataDirectory} has no control file`);
  return { text, facts: { system: control.system } };
}

/** Commits wait for the standbys only once the cluster runs them. */
export function replicationFile(
  job: CreateJob,
  stage: "copying" | "replicating",
): Required<SharedText> {
  const comment = "# Written by `quorate database`. Settings in settings.conf override these.\n";
  const names = job.isSynchronous ? standbyNames(job.nodes) : "";
  const settings = { ...job.settings, ...(stage === "replicating" && { [STANDBY_NAMES]: names }) };
  return {
    path: configFile(job.server, SHARED.replication),
    text: withSettings(comment, settings),
  };
}

/** Lets Debian run the adopted server, as it did before the run. */
export function* resumeService({ server }: CreateJob, { startMode }: Adoption): Task {
  const cluster = yield* host.findCluster(clusterOf(server));
  if (cluster === null) fail(`the server ${clusterOf(server)} has gone`);
  if (cluster.startMode !== startMode) yield* setStartMode(cluster.name, startMode);
  if (cluster.isRunning) yield* host.reload();
  else yield* host.controlCluster(cluster.name, "start");
  yield* awaitPrimary();
}

export function* awaitPrimary(): Task {
  yield* awaitNone(RECOVERY_MS, function* () {
    return (yield* host.readState())?.isInRecovery === false ? null : "the server's recovery";
  });
}

function* create(
  input: StepInput<CreateJob>,
  { locale, verifier }: { readonly locale: string; readonly verifier: string },
): Task<string> {
  const { job } = input;
  const { server } = job;
  const main = configFile(server, SHARED.main);
  const settings = configFile(server, SHARED.settings);
  const isMade = yield* makeData(input, function* (directory) {
    // An earlier database or attempt has left these, and pg_createcluster would refuse them
    yield* host.forgetShared(server.configDirectory);
    for (const path of [main, configFile(server, SHARED.access), settings])
      if ((yield* host.read(path)) !== null) yield* host.rename(path, `${path}.old`);
    yield* host.createCluster({ directory, locale });
    const text = (yield* host.read(main)) ?? fail(`pg_createcluster has not written ${main}`);
    yield* host.write(main, withSettings(text, { data_directory: server.dataDirectory }));
    yield* host.write(settings, "# See `quorate database set`.\n");
    return true;
  });
  yield* shareConfiguration(job, defaultRules(job.address, job.prefix));
  if (yield* host.isRunning()) yield* host.reload();
  else yield* host.start({});
  yield* awaitPrimary();
  yield* host.createApplication(job.name, verifier);
  return isMade === null ? "" : `created ${clusterOf(server)}`;
}

function* open(input: StepInput<CreateJob>, adoption: Adoption): Task<string> {
  const { job } = input;
  const { server } = job;
  const cluster = clusterOf(server);
  if ((yield* host.readControl(server.dataDirectory))?.system !== adoption.system)
    fail(`${server.dataDirectory} no longer has the data that was to be adopted`);
  const access = configFile(server, SHARED.access);
  const rules = (yield* host.read(access)) ?? fail(`${access} cannot be read`);
  yield* writeNodeFiles(input);
  yield* shareConfiguration(job, splitRules(rules).own);
  yield* requireOwnSettings(input);
  const mustRestart = adoption.needsRestart && input.facts["system"] === undefined;
  if (mustRestart) yield* host.controlCluster(cluster, "stop");
  yield* resumeService(job, adoption);
  return mustRestart ? `restarted ${cluster}, so that it listens on the network` : "";
}

function* shareConfiguration(job: CreateJob, ownRules: string): Task {
  const { server } = job;
  const nested = (yield* host.list(configFile(server, "conf.d"))) ?? [];
  const names = [
    ...((yield* host.list(server.configDirectory)) ?? []),
    ...nested.map((name) => `conf.d/${name}`),
  ].filter((name) => isSharedName(name) && name !== SHARED.access && name !== SHARED.replication);
  const rules = clusterRules(job.address, job.prefix) + ownRules;
  yield* host.share(
    [
      ...names.map((name) => ({ path: configFile(server, name) })),
      { path: configFile(server, SHARED.access), text: rules },
      replicationFile(job, "copying"),
    ],
    job.nodes,
  );
}
