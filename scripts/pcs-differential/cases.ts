/** Reads and writes the lines of the differential test, and the results that pcs gave for them. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type XmlElement, parseXml } from "@quorate/cib";

export interface Line {
  /** `written`, or `seed-N` for random lines. */
  readonly batch: string;
  /** The CIB in `testdata` that the line starts from. */
  readonly cib: string;
  /** The arguments of pcs. Single quotes group words, and `FILE` stands for the CIB's path. */
  readonly text: string;
}

export interface Outcome {
  readonly exit: number;
  /** The result of `changeOf`. */
  readonly change: readonly string[];
}

export type Case = Line & Outcome;

export function testdata(name: string): string {
  return join(import.meta.dirname, "testdata", name);
}

export function rootOf(file: string): XmlElement {
  const parsed = parseXml(readFileSync(file, "utf8"));
  if (!parsed.ok) throw new Error(`${file} is not XML`);
  return parsed.value;
}

export function wordsOf(text: string): string[] {
  return (text.match(/(?:'[^']*'|[^ '])+/g) ?? []).map((word) => word.replaceAll("'", ""));
}

/** Splits a line into arguments, and puts `-f FILE` first unless the line has it elsewhere. */
export function argumentsOf(text: string, file: string): string[] {
  const words = wordsOf(text);
  const all = words.includes("FILE") ? words : ["-f", "FILE", ...words];
  return all.map((word) => (word === "FILE" ? file : word));
}

export function readLines(name: string): string[] {
  return linesOf(testdata(name));
}

function linesOf(file: string): string[] {
  const lines = readFileSync(file, "utf8").split("\n");
  return lines.filter((line) => line !== "" && !line.startsWith("#"));
}

export function writtenLines(): Line[] {
  let cib = "";
  return readLines("lines.txt").flatMap((text) => {
    if (!text.startsWith("[")) return [{ batch: "written", cib, text }];
    cib = text.slice(1, -1);
    return [];
  });
}

/** Maps each line in the syntax of an older pcs to the line of pcs 0.12 that means the same. */
export function olderForms(): ReadonlyMap<string, string> {
  return new Map(
    readLines("older-forms.txt").map((line) => line.split(" => ") as [string, string]),
  );
}

/** The format: `[BATCH CIB]`, then `EXIT LINE` for each case, with its change indented below. */
export function readCases(file = testdata("recorded.txt")): Case[] {
  const cases: (Line & { exit: number; change: string[] })[] = [];
  let [batch, cib] = ["", ""];
  for (const line of existsSync(file) ? linesOf(file) : []) {
    if (line.startsWith("[")) [batch = "", cib = ""] = line.slice(1, -1).split(" ");
    else if (line.startsWith("  ")) cases.at(-1)?.change.push(line.slice(2));
    else {
      const text = line.slice(line.indexOf(" ") + 1);
      cases.push({ batch, cib, exit: Number.parseInt(line), text, change: [] });
    }
  }
  return cases;
}

export function writeCases(file: string, title: string, cases: readonly Case[]): void {
  const heading = (one: Case | undefined): string => `[${one?.batch} ${one?.cib}]`;
  const lines = cases.flatMap((one, at) => [
    ...(heading(one) === heading(cases[at - 1]) ? [] : [heading(one)]),
    `${one.exit} ${one.text}`,
    ...one.change.map((item) => `  ${item}`),
  ]);
  writeFileSync(file, [`# ${title}`, ...lines, ""].join("\n"));
}
