/** Generates a tool's help text from its flag table. Pure. */
import { wrap } from "@quorate/terminal";
import type { CrmTool, ToolFlag } from "./tool.ts";

const LEFT = 34;
const WIDTH = 80;

export function helpText(tool: CrmTool): string {
  const flags = Object.values(tool.flags);
  const missing = flags.filter(({ support }) => support.kind === "refused");
  const there = flags.filter((flag) => !missing.includes(flag));
  return [
    `Usage: ${tool.name} [FLAG...]`,
    "",
    ...fold(tool.about, 0),
    "",
    ...there.flatMap((flag) => flagLines(flag, flag.about)),
    ...(missing.length === 0 ? [] : ["", "Pacemaker flags that are not supported:"]),
    ...missing.flatMap((flag) => flagLines(flag, insteadOf(flag))),
    "",
    ...fold(
      "Set CIB_file=FILE in the environment to work on a CIB file without a cluster. " +
        "docs/reference/crm-tools.md compares every flag with Pacemaker's.",
      0,
    ),
    "",
  ].join("\n");
}

export function insteadOf({ support }: ToolFlag): string {
  return support.kind === "refused" ? support.instead : "";
}

function flagLines({ spelling }: Pick<ToolFlag, "spelling">, about: string): string[] {
  const [first = "", ...rest] = fold(about, LEFT);
  const left = `  ${spelling}`;
  const indented = rest.map((line) => " ".repeat(LEFT) + line);
  if (left.length < LEFT - 1) return [left.padEnd(LEFT) + first, ...indented];
  return [left, " ".repeat(LEFT) + first, ...indented];
}

function fold(text: string, indent: number): string[] {
  return wrap(text, { first: "", rest: "", columns: WIDTH - indent });
}
