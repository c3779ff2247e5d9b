/**
 * `npm run compare -- tool-calls`: scans Debian's packages for calls of Pacemaker's tools, and
 * compares the calls with calls.json, from which the tests and scripts/tool-calls/calls.md are
 * generated. `--write` updates calls.json. The packages are only unpacked in `.cache`, not
 * installed.
 */
import { existsSync, lstatSync, readFileSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { unpackDebianPackage } from "@quorate/fixtures/debian-package";
import { readToolOptions } from "../parse-dev-script-options.ts";
import {
  ALIASES,
  COMPOSED,
  NOT_CALLS,
  NO_PROGRAMS,
  PACKAGES,
  TOOLS,
} from "./pacemaker-tool-callers.ts";
import { type CallList, readCallList, writeCallList } from "./pacemaker-tool-call-list.ts";
import { findCalls } from "./find-pacemaker-tool-calls.ts";

const CACHE = join(import.meta.dirname, "..", "..", ".cache", "debian");

const { write = false } = readToolOptions({ write: { type: "boolean" } });
const found = new Map<string, Set<string>>();
for (const name of PACKAGES) {
  const home = join(CACHE, name);
  if (!existsSync(home)) {
    process.stderr.write(`Downloading ${name}\n`);
    await unpackDebianPackage(name, home);
  }
  readPackage(name, home);
}
for (const { caller, calls } of COMPOSED) for (const call of calls) add(call, caller);
for (const { caller, calls } of NOT_CALLS)
  for (const call of calls) found.get(call)?.delete(caller);

const list: CallList = Object.fromEntries(
  [...found]
    .filter(([, callers]) => callers.size > 0)
    .map(([call, callers]) => [call, [...callers].toSorted()] as const)
    .toSorted(([one], [other]) => (one < other ? -1 : 1)),
);
if (write) writeCallList(list);
else compare(readCallList(), list);

function add(call: string, caller: string): void {
  found.set(call, (found.get(call) ?? new Set()).add(caller));
}

function readPackage(name: string, home: string): void {
  const paths = readdirSync(home, { recursive: true, encoding: "utf8" });
  for (const path of paths) {
    const isProgram = lstatSync(join(home, path)).isFile() && !NO_PROGRAMS.test(`/${path}`);
    const text = isProgram ? readFileSync(join(home, path), "latin1") : "";
    if (text.includes("\0")) continue; // Skip binaries. Their calls are listed by hand in COMPOSED.
    for (const { tool, options } of findCalls(text, { tools: TOOLS, aliases: ALIASES })) {
      add([tool, ...options].join(" "), `${name}/${basename(path)}`);
    }
  }
}

function compare(known: CallList, now: CallList): void {
  const lines = (list: CallList): readonly string[] =>
    Object.entries(list).flatMap(([call, callers]) => callers.map((one) => `${one}: ${call}`));
  const [before, after] = [new Set(lines(known)), new Set(lines(now))];
  const differences = [
    ...[...after].filter((line) => !before.has(line)).map((line) => `new   ${line}`),
    ...[...before].filter((line) => !after.has(line)).map((line) => `gone  ${line}`),
  ];
  const count = `${Object.keys(now).length} calls of ${PACKAGES.length} packages`;
  const advice = "If these are correct, run again with -- --write, then run the tool-calls tests";
  const result = differences.length === 0 ? "as in the list" : `${differences.length} differences`;
  process.stdout.write([...differences, `${count}: ${result}`, ""].join("\n"));
  if (differences.length === 0) return;
  process.stderr.write(`${advice}\n`);
  process.exitCode = 1;
}
