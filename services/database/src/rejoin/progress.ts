/** Shows the progress of a long copy or rewind on stderr, and in the attribute `ID-rejoin`. */
import { parsePercent } from "@quorate/database";
import type { AgentShell } from "./agent-shell.ts";

/** `work` hands the program's stderr to its argument. */
export type WithProgress = <Result>(
  activity: "copy" | "rewind",
  work: (onStderr: (chunk: string) => void) => Promise<Result>,
) => Promise<Result>;

/** Each change of the attribute costs a log entry and a new plan. */
const ATTRIBUTE_INTERVAL_MS = 5000;

/** Without a shell, no attribute is set. A failure to set it does not disturb the work. */
export function progressDisplay(shell: AgentShell | null): WithProgress {
  return async (activity, work) => {
    let percent = 0;
    let published: number | null = null;
    let updates: Promise<unknown> = Promise.resolve();
    const timer = setInterval(() => {
      if (percent === published) return;
      published = percent;
      updates = updates.then(() => shell?.run(["show_progress", `${activity} ${percent}`]));
    }, ATTRIBUTE_INTERVAL_MS);
    try {
      return await work((chunk) => {
        const latest = parsePercent(chunk) ?? percent;
        if (latest !== percent) process.stderr.write(`${activity}: ${latest}%\n`);
        percent = latest;
      });
    } finally {
      clearInterval(timer);
      await updates;
      await shell?.run(["end_progress"]);
    }
  };
}
