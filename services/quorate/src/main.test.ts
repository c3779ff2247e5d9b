/** Tests behavior that is visible only when the CLI runs as a process. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";

test("exits silently with 0 if the reader closes the pipe", () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-main-"));
  try {
    const nodes = Array.from(
      { length: 400 },
      (_, at) => `<node id="${at}" uname="node${at}"/>`,
    ).join("");
    writeFileSync(
      join(directory, "cib.xml"),
      `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes>${nodes}</nodes><resources/><constraints/></configuration><status/></cib>`,
    );
    const program = `"${process.execPath}" --conditions=@quorate/source "${join(import.meta.dirname, "main.ts")}"`;
    execFileSync(
      "sh",
      [
        "-c",
        `(${program} simulate -x cib.xml --output-as json 2>errors; echo $? >exit) | head -c 1`,
      ],
      {
        cwd: directory,
        env: { PATH: process.env["PATH"], NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"] },
      },
    );
    expect([
      readFileSync(join(directory, "errors"), "utf8"),
      readFileSync(join(directory, "exit"), "utf8"),
    ]).toStrictEqual(["", "0\n"]);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

test.each([
  ["help resource", 0],
  ["resource help move", 0],
  ["resource", 64],
])("`quorate %s` shows the help and exits with %i", { timeout: 120_000 }, (line, exit) => {
  const program = ["--conditions=@quorate/source", join(import.meta.dirname, "main.ts")];
  const { status, stdout, stderr } = spawnSync(process.execPath, [...program, ...line.split(" ")], {
    encoding: "utf8",
  });
  expect(stdout + stderr).toContain("Usage: quorate resource");
  expect(status).toBe(exit);
});
