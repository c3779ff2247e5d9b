/** Puts a question to the database helpers of some nodes. */
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import type { NodeName } from "@quorate/core";
import type { Questions } from "@quorate/database";

type Answer<Name extends keyof Questions> = ReturnType<Questions[Name]>;

/** Returns the answers in the order of `nodes`, or fails with each node's error. */
export async function askNodes<Name extends keyof Questions>(
  cli: Cli,
  nodes: readonly NodeName[],
  name: Name,
  question: Parameters<Questions[Name]>[0],
): Promise<readonly Answer<Name>[]> {
  if (nodes.length === 0) return [];
  const request = JSON.stringify({ name, question });
  const answers = await (await cli.client()).inspectDatabase({ request, nodes });
  const found = nodes.map(
    (node) =>
      answers.find((one) => one.node === node) ?? { node, answer: null, error: "no answer" },
  );
  const errors = found.filter(({ answer }) => answer === null);
  if (errors.length > 0) {
    const lines = errors.map(({ node, error }) => `${node}: ${error}`);
    throw new CommandFailure(EXIT.unavailable, lines.join("\n"));
  }
  return found.map(({ answer }) => JSON.parse(answer!) as Answer<Name>);
}

export async function askNode<Name extends keyof Questions>(
  cli: Cli,
  node: NodeName,
  name: Name,
  question: Parameters<Questions[Name]>[0],
): Promise<Answer<Name>> {
  return (await askNodes(cli, [node], name, question))[0]!;
}
