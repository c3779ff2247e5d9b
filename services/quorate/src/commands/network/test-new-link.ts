/** Tells the user whether heartbeats and the bus pass on a link that was just added. */
import type { Cli } from "@quorate/cli";
import { reasonOf } from "@quorate/core";

/** The link stays whatever the result is, because its cables and addresses may follow later. */
export async function testNewLink(cli: Cli, link: string): Promise<void> {
  const tested = (await cli.client()).preflight({ link });
  const faults = await tested.then(
    ({ rows }) => rows.filter(({ check, level }) => check === "links" && level !== "ok"),
    (error: unknown) => [
      { node: null, text: `it was not tested: ${reasonOf(error)}`, remedy: null },
    ],
  );
  cli.note({ isWorking: faults.length === 0 });
  if (faults.length === 0) return cli.printText(`Heartbeats and the bus pass on ${link}`);
  const lines = faults.map(({ node, text }) => `  ${node === null ? "" : `${node}: `}${text}`);
  const remedies = new Set(faults.flatMap(({ remedy }) => remedy ?? []));
  cli.printText(
    [
      `WARNING: ${link} was added, but may not protect the nodes yet:`,
      ...lines,
      ...[...remedies].map((remedy) => `To fix it: ${remedy}`),
      "To test it again, run: quorate preflight",
    ].join("\n"),
  );
}
