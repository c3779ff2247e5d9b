/** The options of Pacemaker's tools: their alternative spellings, and whether they take a value. */
import { spellingsOf } from "../../services/quorate/src/compat/pacemaker/parse-flags.ts";
import { works } from "../../services/quorate/src/compat/pacemaker/tool.ts";
import { toolNamed } from "../../services/quorate/src/compat/pacemaker/tools.ts";

export interface Spelled {
  /** The canonical name, shared by all spellings of the option. */
  readonly name: string;
  readonly takes: "nothing" | "value" | "perhaps";
  /** The upper-case placeholder for the option's value. */
  readonly value: string;
}

/** The options of the tools that are not subcommands of `quorate crm`. */
const OTHERS: Readonly<Record<string, readonly string[]>> = {
  attrd_updater: [
    "-n, --name=NAME",
    "-v, -U, --update=VALUE",
    "-B, --update-both=VALUE",
    "-d, --delay=TIME",
    "-S, -s, --set=SET",
    "-N, --node=NODE",
    "-l, --lifetime=LIFETIME",
    "-Q, --query",
    "-D, --delete",
    "-p, --private",
  ],
  crm_master: [
    "-v, --update=SCORE",
    "-N, -U, --node=NODE",
    "-l, --lifetime=LIFETIME",
    "-r, --resource=ID",
    "-G, --query, --get-value",
    "-Q, -q, --quiet",
    "-D, --delete",
  ],
  crm_report: ["-f, --from=TIME", "-t, --to=TIME"],
  iso8601: ["-d, --date=TIME"],
};

export function optionsOf(tool: string): ReadonlyMap<string, Spelled> {
  const own = Object.values(toolNamed(tool)?.flags ?? {}).map(({ spelling, old }) => [
    spelling,
    old,
  ]);
  const others = (OTHERS[tool] ?? []).map((spelling) => [spelling]);
  return new Map(
    [...own, ...others].flatMap((spellings) => {
      const [name = ""] = (spellings[0] ?? "").split(/[ ,=[]/);
      return spellings.flatMap((spelling) => {
        const value = /=\[?([\w:]+)/.exec(spelling)?.[1] ?? "VALUE";
        const found = spellingsOf({ one: works(spelling, "") });
        return [...found].map(([word, { takes }]) => [word, { name, takes, value }] as const);
      });
    }),
  );
}
