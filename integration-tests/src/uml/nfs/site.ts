/** Two nodes and a client, on which the sections of docs/recipes/nfs.md are typed. */
import { join } from "node:path";
import { expect } from "vitest";
import { sectionsOf } from "../../systemd/docs-page-runner.ts";
import { type GuideStep, machinesOf } from "../../testbed/guide-steps.ts";
import { until } from "../../testbed/until.ts";
import type { UmlMachine } from "../machines/machine.ts";
import { type UmlMachines, makeUmlMachines } from "../machines/uml-machines.ts";

export const LIMIT_MS: number = 30 * 60_000;
export const WAIT = { timeoutMs: 6 * 60_000, pollMs: 5_000 } as const;
const PAGE = "docs/recipes/nfs.md";

export interface Roles {
  readonly server: UmlMachine;
  readonly standby: UmlMachine;
}

export function makeSite(disk: { readonly isShared: boolean }): Promise<UmlMachines> {
  return makeUmlMachines({
    machines: 2,
    others: ["client"],
    disks: [{ name: "sdb", sizeMb: 128, ...disk }],
    files: {
      "/usr/local/bin/records": join(import.meta.dirname, "records.py"),
      "/usr/local/bin/exhaust-memory": join(import.meta.dirname, "exhaust-memory.py"),
    },
  });
}

export function stepsOf(title: string): readonly GuideStep[] {
  const steps = sectionsOf(PAGE).find((section) => section.title === title)?.steps ?? [];
  if (steps.length === 0) throw new Error(`${PAGE} has no section "${title}" with steps`);
  return steps;
}

export async function follow(site: UmlMachines, steps: readonly GuideStep[]): Promise<void> {
  for (const step of steps) {
    if (step.kind === "file") {
      await Promise.all(
        machinesOf(step, site.nodes).map((node) => node.write(step.path, step.text)),
      );
    } else if (step.kind === "command") {
      const machines = step.on === "each" ? site.nodes : [site.machine(step.on)];
      await Promise.all(machines.map((machine) => machine.must(step.command)));
    } else throw new Error(`${PAGE} may have no step of the kind ${step.kind}`);
  }
}

/** Asks the kernels, not the cluster. Exactly one node must have the file system mounted. */
export async function rolesOf({ nodes }: UmlMachines): Promise<Roles> {
  const results = await Promise.all(
    nodes.map((node) => node.run("grep -q ' /srv/nfs ' /proc/mounts")),
  );
  const codes = results.map(({ code }) => code);
  const [server, standby] = [nodes[codes.indexOf(0)], nodes[codes.indexOf(1)]];
  if (server === undefined || standby === undefined) {
    throw new Error(`expected /srv/nfs on one of two nodes; grep exited with ${codes.join(", ")}`);
  }
  return { server, standby };
}

export async function move(site: UmlMachines): Promise<void> {
  const { standby } = await rolesOf(site);
  await standby.must(`quorate resource move nfs ${standby.name}`);
  expect((await rolesOf(site)).server.name).toBe(standby.name);
}

/** Repeats a command until its output matches. */
export async function untilPrints(node: UmlMachine, command: string, want: RegExp): Promise<void> {
  const matches = async (): Promise<boolean> => {
    const { stdout, stderr } = await node.run(command);
    if (!want.test(stdout)) throw new Error(`${stdout}${stderr}`);
    return true;
  };
  await until(`${want} from "${command}" on ${node.name}`, matches, {
    ...WAIT,
    retryOnError: true,
  });
}

export async function untilOkAndReady(node: UmlMachine): Promise<void> {
  await untilPrints(node, "quorate health", /^Health: OK/);
  await untilPrints(node, "quorate readiness", /^READY/);
}
