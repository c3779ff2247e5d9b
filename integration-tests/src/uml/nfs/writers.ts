/** An NFSv3 and an NFSv4 client, each of which writes to its own file under a lock. */
import { expect } from "vitest";
import { until } from "../../testbed/until.ts";
import type { UmlMachines } from "../machines/uml-machines.ts";
import { WAIT, rolesOf } from "./site.ts";

const VERSIONS = ["v3", "v4"];
/** More than the one write whose acknowledgement may already be on its way. */
const FURTHER_WRITES = 3;

export interface Writers {
  /** Resolves when both clients have made further writes. Throws if either ever got an error. */
  untilWriting(): Promise<void>;
  /** Also checks every acknowledged write, and that the present server knows both locks. */
  verify(): Promise<void>;
  /** Describes the writes so far, and the longest wait since the last call. */
  report(): Promise<string>;
}

/** The client must have mounted /mnt/v3 and /mnt/v4. */
export async function startWriters(site: UmlMachines): Promise<Writers> {
  const client = site.machine("client");
  const reported = new Map<string, number>();
  /** Returns the time of each acknowledgement. */
  const journal = async (version: string): Promise<readonly number[]> => {
    const lines = (await client.must(`cat /run/${version}.journal`)).split("\n").slice(0, -1);
    expect(
      lines.filter((line) => /\D/.test(line)),
      `errors of the ${version} client`,
    ).toEqual([]);
    return lines.map(Number);
  };
  const untilWriting = async (version: string): Promise<void> => {
    const goal = (await journal(version)).length + FURTHER_WRITES;
    await until(
      `writes over ${version}`,
      async () => (await journal(version)).length >= goal,
      WAIT,
    );
  };
  const verify = async (version: string): Promise<void> => {
    await untilWriting(version);
    const { length } = await journal(version);
    // NFSv3 can read during the server's grace period
    const lost = await client.must(`records lost /mnt/v3/${version} ${length}`);
    expect(lost, `lost writes of the ${version} client`).toBe("0\n");
    const { server } = await rolesOf(site);
    const check = (): Promise<string> => server.must(`records locked /srv/nfs/files/${version}`);
    await until(`the lock of the ${version} client`, check, { ...WAIT, retryOnError: true });
  };
  const report = async (version: string): Promise<string> => {
    const all = await journal(version);
    const times = all.slice(reported.get(version));
    reported.set(version, all.length - 1);
    const longestMs = Math.max(...times.map((atMs, index) => atMs - (times[index - 1] ?? atMs)));
    return `${version}: ${all.length} writes, waited ${Math.round(longestMs / 1_000)} s`;
  };
  for (const version of VERSIONS) {
    await client.must(`touch /run/${version}.journal &&
      systemd-run --quiet records write /mnt/${version}/${version} /run/${version}.journal`);
  }
  return {
    untilWriting: async () => {
      await Promise.all(VERSIONS.map(untilWriting));
    },
    verify: async () => {
      await Promise.all(VERSIONS.map(verify));
    },
    report: async () => (await Promise.all(VERSIONS.map(report))).join("; "),
  };
}
