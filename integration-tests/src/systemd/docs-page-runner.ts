/**
 * Runs the commands of a docs page on Debian machines, and compares their output with the output
 * that the page shows.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import {
  type GuideSection,
  type GuideStep,
  guideSections,
  isAsShown,
  machinesOf,
} from "../testbed/guide-steps.ts";
import { installation } from "@quorate/fixtures/installation";
import type { MachineShell } from "./machines/shell.ts";

/** The timeout for one step. The slowest step installs 200 packages on three machines at once. */
export const STEP_MS: number = 20 * 60_000;
/** The timeout for the cluster to reach the state that the docs page shows. */
export const WAIT_MS: number = 5 * 60_000;
/** Matches read-only commands, which are repeated until their output matches the docs page. */
const READ_ONLY = /^(quorate (status|why)|crm_mon|curl)\b/;
const RETRY_MS = 1_000;
/** Matches the join token, which the docs abbreviate as `...`. */
const TOKEN = /--token (\w{20,})/;

export interface PageReader {
  /**
   * Runs a command. `on` is a node name, or "each" for all nodes. `want` is the output shown in the
   * docs; "" matches any output.
   */
  run(on: string, command: string, want: string): Promise<void>;
}

export function makePageReader(machines: ReadonlyMap<string, MachineShell>): PageReader {
  let token = "";
  /**
   * True once a step has failed. Later steps then do not wait for their expected output, which may
   * never appear.
   */
  let hasFailed = false;

  async function typeOn(machine: MachineShell, command: string, want: string): Promise<void> {
    const limit = performance.now() + WAIT_MS;
    for (;;) {
      // Merge stderr into stdout, to keep the lines in the order in which a terminal shows them.
      const { code, stdout, stderr } = await machine.run(`exec 2>&1\n${command}`, STEP_MS);
      const printed = `${stdout}${stderr}`;
      token = TOKEN.exec(printed)?.[1] ?? token;
      if (code === 0 && (want === "" || isAsShown(printed, want))) return;
      if (hasFailed || !READ_ONLY.test(command) || performance.now() > limit) {
        hasFailed = true;
        const { name } = machine;
        expect(`${name}: exit ${code}: ${printed}`).toBe(`${name}: exit 0: ${want}`);
      }
      await sleep(RETRY_MS);
    }
  }

  return {
    async run(on, shown, want) {
      const command = shown.replace("--token ...", `--token ${token}`);
      const chosen = machinesOf({ on }, machines.values());
      expect(chosen, `machines for the prompt ${on}#`).not.toEqual([]);
      await Promise.all(chosen.map((machine) => typeOn(machine, command, want)));
    },
  };
}

/** `page` is a path relative to the root of the project. */
export function sectionsOf(page: string): readonly GuideSection[] {
  return guideSections(readFileSync(join(installation.root, page), "utf8"));
}

/** Describes a step, for use in a test name. */
export function nameOf(step: GuideStep): string {
  switch (step.kind) {
    case "command":
      return `${step.on}# ${step.command}`;
    case "copy":
      return `${step.path} of ${step.node} is copied`;
    case "file":
      return `${step.path} is written`;
    case "crash":
      return `${step.node} loses its power`;
    case "boot":
      return `${step.node} is switched on`;
  }
}
