/** After the faults, each node must have every shared file, or report a real local change. */
import { fileReportOf, overrideFor, sharedFiles } from "@quorate/policy-engine";
import type { Replica } from "@quorate/replica";
import type { World } from "../world.ts";

/** Returns the first file that is neither, or "" if there is none. */
export function unsettledFile(world: World, replica: Replica): string {
  const files = [...sharedFiles(replica).values()];
  if (files.length === 0) return "";
  for (const name of world.names.filter((one) => !world.witnesses.includes(one))) {
    const { contents, edits, records } = world.nodes.get(name)!.disk.files;
    const differing = files.filter(({ path, content }) => contents.get(path) !== content);
    const reported = fileReportOf(replica.cib, name)?.paths ?? [];
    if (
      reported.join() !==
      differing
        .map(({ path }) => path)
        .toSorted()
        .join()
    )
      return `${name} reports [${reported.join()}], which are not its differing files`;
    for (const file of differing) {
      const { path } = file;
      if (records.get(path)?.override !== overrideFor(file, name))
        return `${name} has not obeyed the first push or the restore of ${path}`;
      // An edit stays a difference if its push was replaced before this node had seen it
      const content = contents.get(path);
      if (content !== undefined && !edits.has(content) && !content.endsWith(`-on-${name}`))
        return `${name} takes its own write of ${path} for a local edit`;
    }
  }
  return "";
}
