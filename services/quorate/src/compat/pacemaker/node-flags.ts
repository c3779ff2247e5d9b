/** Gives every flag whose value the help calls NODE or HOST the cluster's own spelling. */
import { type Cli, fetchNodeNames, spelledNode } from "@quorate/cli";
import { givenFlags } from "./parse-flags.ts";
import type { CrmTool, GivenFlag, GivenFlags } from "./tool.ts";

export async function withSpelledNodes(
  cli: Cli,
  tool: CrmTool,
  given: GivenFlags,
): Promise<GivenFlags> {
  const namesNode = ({ name, value }: GivenFlag): boolean =>
    value !== null && /=(?:NODE|HOST)$/.test(tool.flags[name]?.spelling ?? "");
  if (tool.findsNodes === true || !given.all.some(namesNode)) return given;
  const known = await fetchNodeNames(cli);
  return givenFlags(
    given.all.map((flag) =>
      namesNode(flag) ? { ...flag, value: spelledNode(flag.value!, known) } : flag,
    ),
  );
}
