/**
 * `npm run bench -- mmp [--runs N]`: measures what ext4's multiple mount protection adds to the
 * start of `ocf:quorate:Filesystem`, and whether it refuses a second mount. Needs root.
 */
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { launch, runProgram } from "./launcher.ts";
import { FORMATS, RUN_FSCK, SITUATIONS, type Trial } from "./mmp-cases.ts";
import { printReport } from "./output.ts";
import { spreadText, table } from "./table.ts";

const values = readToolOptions({ runs: { type: "string", default: "3" } });
const runs = whole("--runs", values.runs, 1);
const trials = await launch([], () => runProgram<Trial>("mmp-trials.ts", { runs }));

function cellOf(own: readonly Trial[]): string {
  const mounted = own.filter(({ isMounted }) => isMounted).length;
  const time = spreadText(
    own.map(({ startMs }) => startMs / 1_000),
    2,
  );
  if (mounted === own.length) return time;
  return mounted === 0 ? `refused: ${time}` : `${mounted} of ${own.length} mounted: ${time}`;
}

const tables = RUN_FSCK.map((runFsck) => {
  const rows = Object.keys(FORMATS).map((format) => {
    const own = trials.filter((one) => one.format === format && one.runFsck === runFsck);
    const cells = SITUATIONS.map((name) => cellOf(own.filter((one) => one.situation === name)));
    return [format, ...cells];
  });
  return table([[`run_fsck=${runFsck}`, ...SITUATIONS], ...rows]);
});
printReport(`Seconds of the start on a second node: median of ${runs} runs (range).`, ...tables);
