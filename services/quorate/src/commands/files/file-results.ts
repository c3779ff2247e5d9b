/** Words what the nodes have done with a shared file. */
import { type Cli, EXIT } from "@quorate/cli";
import type { ListedFile, NodeFileState } from "@quorate/client";

const NAMES = new Intl.ListFormat("en-GB");

/**
 * Prints which nodes have a file that has just been shared, and returns the exit code: a failure
 * if a running node lacks it. `source` is the node from which the file was read.
 */
export function printSpread(
  cli: Cli,
  file: ListedFile,
  {
    source,
    isChanged = true,
  }: { readonly source?: string | undefined; readonly isChanged?: boolean } = {},
): number {
  const { path, nodes } = file;
  const named = (state: NodeFileState["state"]): readonly string[] =>
    nodes.filter((one) => one.state === state).map(({ node }) => node);
  const written = named("current").filter((node) => node !== source);
  const offline = named("offline");
  const later = offline.length === 1 ? "gets it when it returns" : "get it when they return";
  const news = written.length === 0 ? "shared" : `written on ${NAMES.format(written)}`;
  const parts = [
    isChanged ? news : "unchanged",
    ...(offline.length === 0 ? [] : [`${NAMES.format(offline)} ${later}`]),
  ];
  cli.printLine(`${path}: ${parts.join("; ")}`);
  const problems = problemLines(file);
  // The copies that an earlier push has kept are no news
  const kept = isChanged ? keptLines(file) : [];
  for (const line of [...kept, ...problems]) cli.printLine(`  ${line}`);
  return problems.length === 0 ? EXIT.ok : EXIT.error;
}

export function keptLines({ nodes }: ListedFile): readonly string[] {
  return nodes.flatMap(({ node, kept }) =>
    kept === "" ? [] : `${node} has kept its old file as ${kept}`,
  );
}

/** Says why running nodes lack the shared version, and what to do. */
export function problemLines({ path, nodes }: ListedFile): readonly string[] {
  return nodes.flatMap(({ node, state, detail }) => {
    const command = (verb: string): string => `quorate file ${verb} ${path} --node ${node}`;
    if (state === "unknown") return [`${node} has not answered: see \`quorate file list\``];
    if (state === "failed") return [`${node} cannot write it, and will retry: ${detail}`];
    if (state !== "differs") return [];
    if (detail === "deleted")
      return [`${node} has deleted its copy. To write it again:`, `  ${command("restore")}`];
    return [
      `${node} keeps its local change. To see, share or replace it:`,
      ...["diff", "push", "restore"].map((verb) => `  ${command(verb)}`),
    ];
  });
}

export function modeText(mode: number): string {
  return mode.toString(8).padStart(4, "0");
}

export function fileJson({ mode, ...file }: ListedFile): Record<string, unknown> {
  return { ...file, mode: modeText(mode) };
}
