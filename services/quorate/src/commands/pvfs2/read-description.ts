/** Reads the YAML file that describes a PVFS2 site. */
import { type Cli, CommandFailure, EXIT, readInputFile } from "@quorate/cli";
import { type ClusterDescription, type FieldProblem, readDescription } from "@quorate/pvfs2";
import { visibleLine } from "@quorate/terminal";

/**
 * The maximum length of the YAML input. A description of 64 servers needs a tenth of this length.
 */
const LENGTH_MAX = 262_144;
/**
 * The maximum number of syntax errors to print. Later errors are usually caused by the first error.
 */
const SYNTAX_PROBLEMS_MAX = 3;

/**
 * Parses the YAML description, and prints each problem with its line and field.
 * @throws CommandFailure
 */
export async function readClusterFile(cli: Cli, file: string): Promise<ClusterDescription> {
  const name = file === "-" ? "standard input" : file;
  // imported lazily: slow to load
  const { YAML_TEXT, dottedPath, parseConfigText } = await import("@quorate/runtime");
  const text = await readInputFile(file, cli.environment, YAML_TEXT);
  if (text.length > LENGTH_MAX) {
    const message = `${name} has ${text.length} characters; the limit is ${LENGTH_MAX}`;
    throw new CommandFailure(EXIT.badData, message);
  }
  const source = parseConfigText(text, "failsafe");
  const refuse = (problems: readonly string[]): CommandFailure => {
    for (const problem of problems) cli.environment.writeError(`${visibleLine(problem)}\n`);
    const count = `${problems.length} error${problems.length === 1 ? "" : "s"}`;
    return new CommandFailure(EXIT.badData, `${name} has ${count}: nothing was written`);
  };
  if (source.problems.length > 0) {
    const shown = source.problems.slice(0, SYNTAX_PROBLEMS_MAX);
    throw refuse(shown.map(({ line, message }) => `${name}:${line}: ${message}`));
  }
  const read = readDescription(source.value);
  if (read.ok) return read.value;
  const describe = ({ path, message }: FieldProblem): string => {
    const line = source.lineOf(path);
    const field = path.length === 0 ? "" : `${dottedPath(path)}: `;
    return `${name}${line === null ? "" : `:${line}`}: ${field}${message}`;
  };
  throw refuse(read.error.map(describe));
}
