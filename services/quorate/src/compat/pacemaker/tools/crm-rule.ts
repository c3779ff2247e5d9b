/** `crm_rule`: tells whether a rule with a date is in effect, has expired or is still to come. */
import {
  type XmlElement,
  attribute,
  child,
  descendants,
  makeElement,
  TIME_ZONE,
  clusterValue,
  makeCib,
} from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib, readInputFile } from "@quorate/cli";
import { dateExpressionPasses, parseDate } from "@quorate/scheduler";
import { OUTPUT_FLAGS, generalFlags } from "../common-flags.ts";
import { writeAnswer } from "../output.ts";
import { type CrmTool, type GivenFlags, type ToolContext, differs, works } from "../tool.ts";
import { parseInput } from "../xml-input.ts";

const FLAGS = {
  check: works("-c, --check", "check whether the rules are in effect"),
  rule: works("-r, --rule=ID", "the rule; may be given several times"),
  date: differs(
    "-d, --date=DATETIME",
    "check at this time instead of now",
    "a time without a zone is in the cluster's time-zone",
  ),
  text: works("-X, --xml-text=XML", "use this CIB (- for standard input)"),
  ...OUTPUT_FLAGS,
  ...generalFlags("-h, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

interface Verdict {
  readonly exit: number;
  readonly text: string;
}

const IN_EFFECT: Verdict = { exit: EXIT.ok, text: "is still in effect" };
const EXPIRED: Verdict = { exit: 110, text: "is expired" };
const NOT_YET: Verdict = { exit: 111, text: "has not yet taken effect" };
const UNSUPPORTED = 3;

export const CRM_RULE: CrmTool = {
  name: "crm_rule",
  about:
    "Checks a rule with a date. The exit code is 110 if it has expired, " +
    "and 111 if it is still to come.",
  flags: FLAGS,
  usage: { repeatable: ["rule"] },
  async run(given: Given, context) {
    const ids = given.all.flatMap(({ name, value }) => (name === "rule" ? [value ?? ""] : []));
    if (!given.has("check") || ids.length === 0) {
      throw new CommandFailure(EXIT.usage, "no rule to check. Use --check --rule=ID");
    }
    const root = await rootOf(given, context);
    const atMs = timeOf(given.value("date"), context.cli.environment.wallMs(), zoneOf(root));
    const verdicts = ids.map((id) => ({ id, ...judge(root, id, atMs) }));
    const exit = verdicts.findLast((one) => one.exit !== EXIT.ok)?.exit ?? EXIT.ok;
    const checks = verdicts.map(({ id, exit: rc }) =>
      makeElement("rule-check", { "rule-id": id, rc: String(rc) }),
    );
    const text = verdicts.map((one) => `Rule ${one.id} ${one.text}\n`).join("");
    return writeAnswer(given, context, { text, xml: checks, exit });
  },
};

function zoneOf(root: XmlElement): string | null {
  return clusterValue(makeCib(root), TIME_ZONE);
}

function timeOf(text: string | null, nowMs: number, zone: string | null): number {
  const atMs = text === null ? nowMs : parseDate(text, nowMs, zone);
  if (atMs !== null) return atMs;
  throw new CommandFailure(EXIT.usage, `--date=${text}: expected a date such as 2030-01-31`);
}

async function rootOf(given: Given, { cli }: ToolContext): Promise<XmlElement> {
  const text = given.value("text");
  if (text === null) return (await fetchCib(await cli.client())).root;
  const xml = text === "-" ? await readInputFile("-", cli.environment) : text;
  return parseInput({ text: xml, name: "--xml-text" }, EXIT.badData);
}

function judge(root: XmlElement, id: string, atMs: number): Verdict {
  const rule = [...descendants(root)].find(
    (one) => one.name === "rule" && attribute(one, "id") === id,
  );
  if (rule === undefined) return { exit: EXIT.notFound, text: "does not exist" };
  const [date, ...others] = [...descendants(rule)].filter(({ name }) => name === "date_expression");
  if (date === undefined || others.length > 0) {
    return { exit: UNSUPPORTED, text: "cannot be checked: it needs exactly one date expression" };
  }
  let willChange = false;
  const passes = dateExpressionPasses(date, atMs, () => void (willChange = true), zoneOf(root));
  const spec = child(date, "date_spec");
  if (spec !== null) return judgeYears(attribute(spec, "years"), { atMs, passes });
  if (passes) return IN_EFFECT;
  return willChange ? NOT_YET : EXPIRED;
}

/** Judges a `date_spec`, which recurs for ever unless it is limited to some years. */
function judgeYears(
  years: string | null,
  { atMs, passes }: { readonly atMs: number; readonly passes: boolean },
): Verdict {
  if (years === null) return { exit: UNSUPPORTED, text: "cannot be checked: it names no years" };
  if (passes) return IN_EFFECT;
  const [first = "", last = first] = years.split("-");
  const year = new Date(atMs).getUTCFullYear();
  if (first !== "" && year < Number(first)) return NOT_YET;
  if (last !== "" && year > Number(last)) return EXPIRED;
  return { exit: EXIT.indeterminate, text: "is not in effect now, but may be later" };
}
