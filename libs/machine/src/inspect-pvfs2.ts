/** Checks the PVFS2 configurations that the CIB names, as this machine has them. */
import { createHash } from "node:crypto";
import type { Cib } from "@quorate/cib";
import type { NodeFacts } from "@quorate/health";
import { printable } from "@quorate/ocf";
import {
  type SetupConfig,
  checkNodeSetup,
  hostNamesOf,
  isSharedDiskFault,
  readSetup,
  setupFilesOf,
} from "@quorate/pvfs2";
import { type Inspector, type Run, createInspector } from "./read-only-command-runner.ts";
import { resolveIpv4 } from "./resolve-host-names.ts";

const INSPECT_MS = 5_000;
/** A name server that is down must not hold up a change. */
const CHANGE_LOOKUP_MS = 1_000;
/** One more than the parser accepts, so that it reports a longer file. */
const FILE_BYTES_MAX = 1_048_577;
const FAULTS_MAX = 10;
const FAULT_LENGTH_MAX = 400;

export async function pvfs2Facts(
  inspector: Inspector,
  cib: Pick<Cib, "root">,
): Promise<Pick<NodeFacts, "pvfs2Faults" | "pvfs2Names" | "pvfs2Layouts">> {
  const setup = readSetup(cib, await readFiles(inspector, setupFilesOf(cib)));
  const names = namesIn(setup);
  const addressesOf = await resolveIpv4(inspector, names);
  const unknown = names.find((name) => addressesOf(name) === null);
  if (unknown !== undefined) {
    const lookup = `the lookup of the PVFS2 server name ${printable(unknown)} gets no answer`;
    inspector.note("names", `${lookup}. Add the servers to /etc/hosts, or repair the DNS`);
    inspector.note("answers", "timed out before all PVFS2 server names were resolved");
  }
  const { faults, nameFaults, layouts } = checkNodeSetup(cib, setup, addressesOf);
  return {
    pvfs2Faults: shortened(faults),
    pvfs2Names: nameFaults.map(({ cause, remedy, failing, isolated }) => ({
      cause: printable(cause),
      remedy: printable(remedy),
      failing,
      isolated,
    })),
    pvfs2Layouts: layouts.map(({ path, layout }) => ({
      path,
      digest: createHash("sha256").update(layout).digest("hex").slice(0, 16),
    })),
  };
}

/**
 * Returns the faults that a change of the CIB adds, except a double mount, for which every change
 * is checked anyway. With `run` null, no file is read, and no name resolved.
 */
export async function addedPvfs2Faults(
  run: Run | null,
  { before, after }: Readonly<Record<"before" | "after", Pick<Cib, "root">>>,
): Promise<readonly string[]> {
  const needed = setupFilesOf(after);
  if (needed.length === 0) return [];
  const paths = new Set([...needed, ...setupFilesOf(before)]);
  const texts = run === null ? new Map() : await readFiles(createInspector(run, INSPECT_MS), paths);
  const [oldSetup, newSetup] = [readSetup(before, texts), readSetup(after, texts)];
  const names = namesIn([...oldSetup, ...newSetup]);
  const addressesOf =
    run === null
      ? (): null => null
      : await resolveIpv4(createInspector(run, CHANGE_LOOKUP_MS), names, CHANGE_LOOKUP_MS);
  const faultsOf = (cib: Pick<Cib, "root">, setup: readonly SetupConfig[]): readonly string[] => {
    const { faults, nameFaults } = checkNodeSetup(cib, setup, addressesOf);
    return [...faults, ...nameFaults.map(({ finding }) => finding.message)];
  };
  const old = new Set(faultsOf(before, oldSetup));
  const added = faultsOf(after, newSetup).filter((fault) => !old.has(fault));
  return shortened(added.filter((fault) => !isSharedDiskFault(fault)));
}

function namesIn(setup: readonly SetupConfig[]): readonly string[] {
  return [...new Set(setup.flatMap(({ config }) => hostNamesOf(config)))];
}

/** Another process reads the files, because one may be on a shared disk that hangs. */
async function readFiles(
  inspector: Inspector,
  paths: Iterable<string>,
): Promise<ReadonlyMap<string, string>> {
  const read = await inspector.each(paths, async (path) => {
    const args = ["-c", String(FILE_BYTES_MAX), "--", path];
    const { code, stdout } = await inspector.call("head", args, { outputLimit: FILE_BYTES_MAX });
    return code === 0 ? { path, text: stdout } : [];
  });
  return new Map(read.map(({ path, text }) => [path, text]));
}

function shortened(faults: readonly string[]): readonly string[] {
  const shown = faults.slice(0, FAULTS_MAX).map((one) => printable(one).slice(0, FAULT_LENGTH_MAX));
  if (faults.length <= FAULTS_MAX) return shown;
  return [...shown, "PVFS2 has more faults. Run: quorate pvfs2 check FS-CONF --cib CIB"];
}
