/**
 * Colours the status: green for healthy, yellow for transitional or requested states, red for
 * problems. Colour never carries information that the text lacks. Pure.
 */
import { foldText } from "@quorate/terminal";

type Colour = "green" | "red" | "yellow";

const CODES: Readonly<Record<Colour, string>> = { green: "32", red: "1;31", yellow: "33" };

export function painted(colour: Colour, text: string): string {
  return text === "" ? text : `\u001B[${CODES[colour]}m${text}\u001B[0m`;
}

/** True if the output should be coloured. Follows the convention at no-color.org. */
export function hasColours(
  env: Readonly<Record<string, string | undefined>>,
  isTerminal: boolean,
): boolean {
  return isTerminal && (env["NO_COLOR"] ?? "") === "" && env["TERM"] !== "dumb";
}

/**
 * Colours the output of `renderStatus`, and wraps long lines as `foldText` does. Continuation lines
 * keep their colour.
 */
export function paintStatus(text: string, columns: number): string {
  return text
    .split("\n")
    .map((line) => paintLine(line, foldText(line, columns).split("\n")))
    .join("\n");
}

interface Rule {
  /** Matches a status line. The text of its second capture group is coloured. */
  readonly pattern: RegExp;
  readonly colour: Colour | ((text: string) => Colour);
}

const RULES: readonly Rule[] = [
  { pattern: /^(Health: )(OK)/, colour: "green" },
  { pattern: /^(Health: )(WARNING)/, colour: "yellow" },
  { pattern: /^(Health: )(CRITICAL)/, colour: "red" },
  { pattern: /^()( *\*\*\* .+)$/, colour: "red" },
  { pattern: /^()(Failed .+ Actions:)$/, colour: "red" },
  { pattern: /^()(Pending .+ Actions:|Resources to Watch:)$/, colour: "yellow" },
  { pattern: /^( *\* Current DC: .*)(partition with quorum)$/, colour: "green" },
  { pattern: /^( *\* Current DC: .*)(partition WITHOUT quorum)$/, colour: "red" },
  { pattern: /^( *\* \d+ resource instances? configured )(\(.+\))$/, colour: "yellow" },
  { pattern: /^( *\* (?:Remote|Guest)?)(Online|OFFLINE)(?=: \[ )/, colour: stateColour },
  { pattern: /^( *\* (?:Remote|Guest)?Node \S+: )(.+)$/, colour: stateColour },
  {
    pattern: /^( *\* )(Started|Promoted|Unpromoted|Stopped(?: \(disabled\))?)(?=: \[ )/,
    colour: stateColour,
  },
  // `vip (ocf:heartbeat:IPaddr2): Started node1`
  { pattern: /^( *\* \S+\s+\([^\s()]+\):\s+)(.+)$/, colour: stateColour },
];

/**
 * Colours `parts`, the pieces into which `line` was wrapped. The colour is chosen by matching the
 * whole, unwrapped line against RULES.
 */
function paintLine(line: string, parts: readonly string[]): string {
  for (const { pattern, colour } of RULES) {
    const [whole, , text = ""] = pattern.exec(line) ?? [];
    if (whole === undefined) continue;
    const chosen = typeof colour === "string" ? colour : colour(text);
    const isToEnd = whole.length === line.length;
    return parts
      .map((part, at) => {
        if (at > 0) return isToEnd ? painted(chosen, part) : part;
        const [start, before = "", own = ""] = pattern.exec(part) ?? [];
        return start === undefined
          ? part
          : before + painted(chosen, own) + part.slice(start.length);
      })
      .join("\n");
  }
  return parts.join("\n").replaceAll("(FAILS)", painted("red", "(FAILS)"));
}

const HEALTHY = /^(?:Online|Started|Promoted|Unpromoted)\b/;
const UNHEALTHY = /^(?:OFFLINE|UNCLEAN|ORPHANED|FAILED)\b|[(, ](?:UNCLEAN|blocked)[,)]/;

function stateColour(text: string): Colour {
  if (UNHEALTHY.test(text)) return "red";
  if (/^Stopped$/.test(text)) return "red";
  return HEALTHY.test(text) && !/\((?:.*, )?(?:disabled|unmanaged)\b/.test(text)
    ? "green"
    : "yellow";
}
