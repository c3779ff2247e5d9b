/** Names the online nodes that lack the current version of a shared file. Pure. */
import type { Replica } from "@quorate/replica";
import { fileReportOf, newestVersion } from "../shared-files/file-reports.ts";
import { sharedFiles } from "../shared-files/stored-file.ts";

/** Nobody knows which resource reads a file, so these warnings do not change the verdict. */
export function sharedFileWarnings(replica: Replica): readonly string[] {
  const newest = newestVersion(sharedFiles(replica));
  if (newest === 0) return [];
  return replica.view.members.flatMap(({ node, bootId }) => {
    const report = fileReportOf(replica.cib, node);
    const advice = "See `quorate file list`";
    if (report?.bootId !== bootId || report.version < newest)
      return `${node} has not yet written the current shared files. ${advice}`;
    const { paths, lacking } = report;
    if (lacking === 0) return [];
    const more = lacking > paths.length ? ` and ${lacking - paths.length} more` : "";
    const files = `${lacking === 1 ? "file" : "files"} ${paths.join(", ")}${more}`;
    return `${node} lacks the current version of the shared ${files}. ${advice}`;
  });
}
