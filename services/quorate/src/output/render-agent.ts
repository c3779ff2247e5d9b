/** Formats an agent's metadata as text. Pure. */
import type { AgentAction, AgentMetaData, AgentParameter } from "@quorate/ocf";

/**
 * Renders an agent's metadata. `name` is the agent's full name. The caller must wrap long lines.
 */
export function renderAgent(
  name: string,
  { shortDescription, longDescription, parameters, actions }: AgentMetaData,
): readonly string[] {
  const shown = parameters.filter(({ deprecated }) => !deprecated);
  const required = shown.filter(isRequired);
  const others = shown.filter((one) => !isRequired(one));
  return [
    `${name}${shortDescription === "" ? "" : ` - ${oneLine(shortDescription)}`}`,
    ...part("", paragraphs(longDescription)),
    ...part("Required parameters:", required.flatMap(parameterLines)),
    ...part(
      required.length === 0 ? "Parameters:" : "Other parameters:",
      others.flatMap(parameterLines),
    ),
    ...part("Recommended operations:", operationLines(actions)),
  ];
}

/** True if the parameter is required and has no default. */
export function isRequired({
  required,
  default: usual,
}: Pick<AgentParameter, "default" | "required">): boolean {
  return required && (usual ?? "") === "";
}

export function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, " ").trim();
}

function part(title: string, lines: readonly string[]): readonly string[] {
  if (lines.length === 0) return [];
  return ["", ...(title === "" ? [] : [title]), ...lines];
}

function parameterLines(parameter: AgentParameter): readonly string[] {
  const { name, type, options, default: usual, uniqueGroup } = parameter;
  const { shortDescription, longDescription } = parameter;
  const about = [
    options.length > 0 ? options.join("|") : type,
    ...((usual ?? "") === "" ? [] : [`default: ${usual}`]),
    ...(uniqueGroup === null ? [] : ["unique"]),
  ];
  const text = longDescription === "" ? [oneLine(shortDescription)] : paragraphs(longDescription);
  const indented = text.filter((line) => line !== "").map((line) => `      ${line}`);
  return [`  ${name} (${about.join(", ")})`, ...indented];
}

function operationLines(actions: readonly AgentAction[]): readonly string[] {
  return actions
    .filter(({ name }) => !/^(?:meta-?data|validate-all)$/.test(name))
    .map(({ name, timeoutMs, intervalMs, role }) => {
      const times = [
        ...(intervalMs ? [`interval=${intervalMs / 1000}s`] : []),
        ...(timeoutMs === null ? [] : [`timeout=${timeoutMs / 1000}s`]),
        ...(role === null ? [] : [`role=${role}`]),
      ];
      return `  ${[name, ...times].join(" ")}`;
    });
}

/**
 * Joins each paragraph into one line for rewrapping. Lists and indented examples are kept as is.
 */
function paragraphs(text: string): readonly string[] {
  const lines = text.replaceAll("\t", "    ").trimEnd().split("\n");
  const margins = lines.filter((line) => line.trim() !== "").map((line) => line.search(/\S/));
  // Ignore the first line when measuring the indentation, because that line may directly follow the
  // XML tag
  const margin = Math.min(...margins.slice(margins.length > 1 ? 1 : 0));
  const joined: string[] = [];
  for (const line of lines) {
    const own = line.search(/\S/) < margin ? line.trim() : line.slice(margin).trimEnd();
    const last = joined.at(-1) ?? "";
    const isKept = last === "" || own === "" || /^(?:\s|[-*\d]+[.)]? )/.test(own);
    if (isKept) joined.push(own);
    else joined[joined.length - 1] = `${last} ${own}`;
  }
  const from = joined.findIndex((line) => line !== "");
  return from < 0 ? [] : joined.slice(from);
}
