// Defines the gate, the shards, and the commit from which their results count.
import { GROUPS, SUITES, named } from "./suites.mjs";

/** @typedef {import("./suites.mjs").Suite} Suite */

/**
 * The first commit with all features of this version. While package.json has another version, only
 * results of the current tree count.
 */
export const FEATURE_FREEZE = { version: "0.8.0", commit: "21c378c73f" };
export const GATE_MINUTES_MAX = 90;
export const SHARD_MINUTES_MAX = 80;
/** This many consecutive seeds run every repetition. */
const ROTATION = 3;

const list = (names) => named(...names.split(/\s+/));
/** A shard has the first, and other suites of the gate include the cases of the others. */
const ONLY_IN_CI = list("loopback clusters short-fencing");

/** The suites that must pass on the released tree itself. @type {Suite[]} */
export const GATE = [
  ...list("installed-upgrade failures attachment sbd fence-agents"),
  ...[...GROUPS.quick, ...GROUPS.ci].filter((suite) => !ONLY_IN_CI.includes(suite)),
].toSorted((a, b) => SUITES.indexOf(a) - SUITES.indexOf(b));

/** All other suites, except those that are a part of another. @type {Record<string, Suite[]>} */
export const SHARDS = {
  faults: list("lasting-faults lasting-faults-2"),
  fencing: list("two-nodes fence-races drill readiness rooms cluster-stop many-nodes"),
  simulations: list("all-seeds more-simulation matrix layouts"),
  stress: list("disturbances long-disturbances year chaos-notify endurance local-liveness"),
  pacemaker: list("fresh-cibs twin takeover takeover-pcs"),
  workloads: list("unit-resources databases watches resources agents harmless-commands"),
  replication: list("database-steps"),
  "database-commands": list("database-cuts read-address"),
  guests: list("guests application shutdown-order"),
  storage: list("orangefs pvfs2-mount lustre manual-work shared-files"),
  kernels: list("uml uml-kernel file-power-cuts san nfs"),
  drbd: list("drbd-steps"),
  operations: list(
    "administration nodes interfaces outside-clients on-call console installed-console rolling loopback",
  ),
  upgrades: list("upgrade database-upgrade weak-key shared-secrets"),
  packages: list("bus bus-disk debian-servers containers container-hosts rpm ansible guide"),
  publishing: list("release-folder apt-repository dnf-repository npm-package"),
  soak: list("more-bus more-fence-races more-unit-moves"),
  "soak-databases": list("postgresql-steps mariadb-steps"),
  "soak-debian": list("debian-13 unit-resources-13 ansible-13 debian-package-13 apt-repository-13"),
};

/**
 * @param {number | "all"} [repetitions] a seed adds a third of the repetitions
 * @returns {Suite[]} the suites that must pass, with the gate last because every fix outdates it
 */
export function releaseSuites(repetitions) {
  const sharded = Object.values(SHARDS).flat();
  const repeating = sharded.filter(({ isRepetition }) => isRepetition);
  const isDue = (suite) =>
    repetitions === "all" || repeating.indexOf(suite) % ROTATION === repetitions % ROTATION;
  return [...sharded.filter((suite) => !suite.isRepetition || isDue(suite)), ...GATE];
}
