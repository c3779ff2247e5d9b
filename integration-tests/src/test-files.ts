/** Finds the test files of a run, and says which machine images each needs. */
import { globSync } from "node:fs";

/**
 * Matches the tests that boot full Debian machines with systemd. These tests are slow, so they run
 * only when selected explicitly.
 */
const MACHINES = /^src\/(systemd|databases)\/.*(?<!plan)\.test\.ts$/;
/** Tests whose machines need database and file servers installed. */
const SERVERS =
  /^src\/(databases\/|systemd\/(console|watches|harmless-commands|database-(steps|cuts))\/|systemd\/unit-resources\/definitions)/;
/** Tests whose machines get the Debian package instead of the npm package. */
const DEBIAN_PACKAGE =
  /^src\/systemd\/(ansible|bus\/[\w-]+|database-steps\/upgrade|debian-package|getting-started|two-nodes\/how-to)\.test\.ts$/;
/** Tests whose machines get the RPM. */
const RPM = /^src\/systemd\/rpm\//;
/** Tests that make a machine's wall clock jump. */
const CLOCK_JUMPS = /^src\/systemd\/(year\/year|disturbances\/load-and-clock)\.test\.ts$/;

/** True if the file tests Debian machines under systemd. */
export function needsSystemdMachines(file: string): boolean {
  return MACHINES.test(file);
}

/** True if the file tests machines with a kernel of their own. */
export function needsUmlMachines(file: string): boolean {
  return /^src\/uml\/.*(?<!plan)\.test\.ts$/.test(file);
}

/** True if the file tests databases or file servers. */
export function needsServers(file: string): boolean {
  return SERVERS.test(file);
}

/** True if the file tests the Ansible role. */
export function needsAnsible(file: string): boolean {
  return file === "src/systemd/ansible.test.ts";
}

/** True if the file needs the real Pacemaker. */
export function needsPacemaker(file: string): boolean {
  return file.startsWith("src/systemd/takeover/");
}

/** True if the file needs ZFS and powerman. */
export function needsStorage(file: string): boolean {
  return file.startsWith("src/systemd/lustre/");
}

/** True if the file needs Docker and Podman on its machines. */
export function needsEngines(file: string): boolean {
  return file.startsWith("src/systemd/application/");
}

/** True if the file needs libvirt and QEMU. */
export function needsHypervisor(file: string): boolean {
  return file.startsWith("src/systemd/guests/");
}

/** True if the file needs libfaketime. */
export function hasClockJumps(file: string): boolean {
  return CLOCK_JUMPS.test(file);
}

/** True if the file tests the Debian package. */
export function needsDebianPackage(file: string): boolean {
  return DEBIAN_PACKAGE.test(file);
}

/** True if the file installs the Debian package of the last release. */
export function needsLastRelease(file: string): boolean {
  return /^src\/systemd\/(bus\/\w+-release|database-steps\/upgrade)\.test\.ts$/.test(file);
}

/** True if the file installs the Debian package of the release before the last one. */
export function needsRefusedRelease(file: string): boolean {
  return file === "src/systemd/bus/refused-release.test.ts";
}

/** True if the file tests the folder of `npm run release`. */
export function needsRelease(file: string): boolean {
  return /^src\/(systemd\/)?release\//.test(file);
}

export function needsRpm(file: string): boolean {
  return RPM.test(file);
}

/**
 * Returns the test files, relative to `packageDir`, whose path contains one of the filters. Without
 * filters, returns all test files except those that need full Debian machines or a release.
 */
export function testFiles(packageDir: string, filters: readonly string[]): string[] {
  return globSync("src/**/*.test.ts", { cwd: packageDir })
    .filter((file) =>
      filters.length === 0
        ? !needsSystemdMachines(file) && !needsUmlMachines(file) && !needsRelease(file)
        : filters.some((filter) => file.includes(filter)),
    )
    .toSorted();
}
