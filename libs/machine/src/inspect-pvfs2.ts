/** Checks the PVFS2 configurations that the CIB names, as this machine has them. */
import { createHash } from "node:crypto";
import type { Cib } from "@quorate/cib";
import type { NodeFacts } from "@quorate/health";
import { printable } from "@quorate/ocf";
import { checkNodeSetup, isSharedDiskFault, setupFilesOf } from "@quorate/pvfs2";
import { type Inspector, type Run, createInspector } from "./read-only-command-runner.ts";

const INSPECT_MS = 5_000;
/** One more than the parser accepts, so that it reports a longer file. */
const FILE_BYTES_MAX = 1_048_577;
const FAULTS_MAX = 10;
const FAULT_LENGTH_MAX = 400;

export async function pvfs2Facts(
  inspector: Inspector,
  cib: Pick<Cib, "root">,
): Promise<Pick<NodeFacts, "pvfs2Faults" | "pvfs2Layouts">> {
  const { faults, layouts } = checkNodeSetup(cib, await readFiles(inspector, setupFilesOf(cib)));
  return {
    pvfs2Faults: shortened(faults),
    pvfs2Layouts: layouts.map(({ path, layout }) => ({
      path,
      digest: createHash("sha256").update(layout).digest("hex").slice(0, 16),
    })),
  };
}

/**
 * Returns the faults that a change of the CIB adds, except a double mount, for which every change
 * is checked anyway. With `run` null, no file is read.
 */
export async function addedPvfs2Faults(
  run: Run | null,
  { before, after }: Readonly<Record<"before" | "after", Pick<Cib, "root">>>,
): Promise<readonly string[]> {
  const needed = setupFilesOf(after);
  if (needed.length === 0) return [];
  const paths = new Set([...needed, ...setupFilesOf(before)]);
  const texts = run === null ? new Map() : await readFiles(createInspector(run, INSPECT_MS), paths);
  const old = new Set(checkNodeSetup(before, texts).faults);
  const { faults } = checkNodeSetup(after, texts);
  return shortened(faults.filter((fault) => !old.has(fault) && !isSharedDiskFault(fault)));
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
