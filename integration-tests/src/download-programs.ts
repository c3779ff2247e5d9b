/** Downloads what the test files of a run need, because no mirror is reachable in a namespace. */
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { installation } from "@quorate/fixtures/installation";
import { findFencePrograms } from "./fence-agents/programs.ts";
import { findAlertSamples } from "./testbed/alert-samples.ts";
import { findDrbdFiles } from "./testbed/drbd-programs.ts";
import { findFirstClusterPrograms } from "./testbed/find-legacy-cib-test-files.ts";
import { findPostgres } from "./testbed/postgres-programs.ts";
import { findOutsideClients } from "./testbed/outside-clients.ts";
import { findPythonGrpc } from "./testbed/python-grpc.ts";
import { findTrixieAgents } from "./testbed/resource-agents.ts";
import { findRebuiltModules } from "./uml/machines/rebuilt-modules.ts";

type Download = () => Promise<unknown>;

/** The downloads, by the beginning of a test file's path. */
const DOWNLOADS: Readonly<Record<string, readonly Download[]>> = {
  "src/agents/failure-causes.": [
    () => findTrixieAgents(installation.cacheDir),
    program("lvm", "lvm2"),
    program("mdadm"),
    program("cryptsetup", "cryptsetup-bin"),
  ],
  "src/agents/filesystem-agents.": [program("mkfs.btrfs", "btrfs-progs")],
  "src/alert-agents.": [findAlertSamples],
  "src/console/health.": [program("prometheus")],
  "src/drbd-handlers.": [findDrbdFiles],
  "src/fence-agents/": [findFencePrograms],
  "src/first-cluster.": [findFirstClusterPrograms],
  "src/metrics.": [program("prometheus"), program("prometheus-node-exporter")],
  "src/postgresql.": [findPostgres],
  "src/outside-clients.": [findOutsideClients],
  "src/programs.": [findPythonGrpc, program("protoc", "protobuf-compiler")],
  "src/sbd/": [program("sbd")],
  "src/systemd/lustre/": [program("ipmi_sim", "openipmi")],
  "src/systemd/takeover/pcs-pair.": [program("ipmi_sim", "openipmi")],
  "src/uml/devices/san.": [findRebuiltModules],
  "src/uml/kernel.": [findRebuiltModules],
};

export async function downloadPrograms(files: readonly string[]): Promise<void> {
  for (const [prefix, downloads] of Object.entries(DOWNLOADS)) {
    if (!files.some((file) => file.startsWith(prefix))) continue;
    await Promise.all(downloads.map((download) => download()));
  }
}

function program(name: string, from: string = name): Download {
  return () => findDebianProgram({ package: from, name });
}
