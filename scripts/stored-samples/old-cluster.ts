/** A running cluster of an earlier release, and what its administrator does with it. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pollUntil } from "@quorate/cli";
import type { ClusterStatus, QuorateClient } from "@quorate/client";
import { reasonOf } from "@quorate/core";
import {
  PORTS,
  type Site,
  deviceAddress,
  snapshotFlagOf,
} from "@quorate/fixtures/samples/sample-site";
import type { OldRelease } from "./old-programs.ts";
import { serverXml } from "./site-files.ts";

const BY = "admin";
const WAIT_SECONDS = 150;
const TOKEN_HOURS = "8760";
/** Time for a node to write an entry or a snapshot that it has received. */
const WRITE_MS = 2_000;

export class OldCluster {
  readonly site: Site;
  readonly release: OldRelease;
  /** The valid join tokens that were created with this release. */
  readonly tokens: string[] = [];
  readonly #clients: ReadonlyMap<string, QuorateClient>;
  #dc: string;

  constructor(site: Site, release: OldRelease) {
    this.site = site;
    this.release = release;
    this.#clients = new Map(site.nodes.map((node) => [node, release.connect(site, node)]));
    this.#dc = site.nodes[0]!;
  }

  get dc(): string {
    return this.#dc;
  }

  get client(): QuorateClient {
    return this.#clients.get(this.#dc)!;
  }

  run(...args: readonly string[]): Promise<string> {
    return this.release.run(this.site, this.#dc, ...args);
  }

  async boot(nodes: readonly string[]): Promise<void> {
    const { site, release } = this;
    if (release.has("secure"))
      for (const node of nodes) await release.run(site, node, "config", "prepare");
    for (const node of nodes) {
      site.powerOn(node, release);
      site.startServices(node, release);
    }
    await this.settle(site.nodes);
  }

  /** Waits until exactly these nodes are online, and `web` runs on one of them. */
  async settle(online: readonly string[]): Promise<ClusterStatus> {
    const status = await until(`only ${online.join(", ")} to be online`, async () => {
      const found = await this.#clients.get(online[0]!)!.status();
      const isSettled =
        found.nodes.every((node) => node.online === online.includes(node.name) && !node.unclean) &&
        online.includes(found.dc ?? "") &&
        online.includes(webNodeOf(found) ?? "");
      return isSettled && found;
    });
    this.#dc = status.dc!;
    return status;
  }

  /** Stores one of each kind of data that the release has. `name` makes the ids unique. */
  async administer(name: string): Promise<void> {
    const { client, release } = this;
    const resources = { section: "resources" } as const;
    for (const id of [`${name}-kept`, `${name}-deleted`]) {
      const xml = serverXml(id, "hello");
      await client.cibApply({ kind: "create", ...resources, xml, parentId: null }, BY);
    }
    const xml = serverXml(`${name}-kept`, "changed");
    await client.cibApply({ kind: "modify", ...resources, xml, allowCreate: false }, BY);
    const deleted = `<primitive id="${name}-deleted"/>`;
    await client.cibApply({ kind: "delete", ...resources, xml: deleted }, BY);
    await this.alarm(`the alarm ${name}`);
    if (release.has("secure")) await this.#addUser(`${name}-user`);
    if (release.has("secure")) await this.#createTokens();
    if (release.has("sharedRecipients")) await this.#addRecipient(`${name}-pager`);
  }

  alarm(message: string): Promise<void> {
    return this.client.raiseAlarm({ type: "sample.note", severity: "info", message, data: {} });
  }

  /** Has a node other than the DC fenced, and returns its name. */
  async fence(cause: "request" | "loss"): Promise<string> {
    const { nodes } = this.site;
    const node = nodes.findLast((name) => name !== this.#dc)!;
    if (cause === "loss") await this.site.cutPower(node);
    else await this.client.fenceNode({ node, action: "off", by: BY });
    await this.settle(nodes.filter((name) => name !== node));
    return node;
  }

  /** Makes every node take snapshots, and drop the entries so far. */
  async compactLogs(): Promise<void> {
    const flag = snapshotFlagOf(this.site);
    writeFileSync(flag, "");
    for (const count of [1, 2, 3]) {
      await this.alarm(`before snapshot ${count}`);
      await sleep(WRITE_MS);
    }
    rmSync(flag);
  }

  /** Cuts the power of the DC last, after it has logged an alarm that it cannot commit. */
  async cutPowerDuringAlarm(message: string): Promise<void> {
    await this.site.cutPower(...this.site.nodes.filter((node) => node !== this.#dc));
    const outcome = Promise.allSettled([this.alarm(message)]);
    await sleep(WRITE_MS);
    await this.cutPower();
    const [{ status }] = await outcome;
    if (status === "fulfilled") throw new Error("the DC acknowledged an alarm without a majority");
  }

  async cutPower(): Promise<void> {
    await this.site.cutPower(...this.site.nodes);
    for (const client of this.#clients.values()) client.close();
  }

  /** The user logs in from a workstation, whose files are part of the site. */
  async #addUser(name: string): Promise<void> {
    const printed = await this.run("user", "add", name, "--role", "operator");
    const [, address = "", token = ""] = /quorate login (\S+) --token (\S+)/.exec(printed) ?? [];
    const login = ["login", address, "--token", token];
    // The node at that address may not have applied the new user yet
    await until(`the login of ${name}`, () =>
      this.release.run(this.site, `${name}-laptop`, ...login),
    );
  }

  async #createTokens(): Promise<void> {
    const create = async (...options: readonly string[]): Promise<string> => {
      const printed = await this.run("token", "--hours", TOKEN_HOURS, ...options);
      return /--token (\S+)/.exec(printed)![1]!;
    };
    this.tokens.push(await create());
    if (this.release.has("tokenList")) await this.run("token", "revoke", await create("--once"));
  }

  async #addRecipient(name: string): Promise<void> {
    const url = `http://${deviceAddress(this.site)}:${PORTS.sharedRecipient}/${name}`;
    // The cluster stores this path, so it must not name the site's directory
    const secretFile = "/proc/self/cwd/recipient.secret";
    const file = join(this.site.dir, "recipient.yaml");
    writeFileSync(file, JSON.stringify({ name, kind: "webhook", match: ["*"], url, secretFile }));
    await this.run("notify", "add", file);
    rmSync(file);
  }
}

export function webNodeOf({ resources }: ClusterStatus): string | null {
  return resources.find(({ id, role }) => id === "web" && role === "Started")?.nodes[0] ?? null;
}

/** Repeats `check` while it returns false or rejects. */
export async function until<T>(what: string, check: () => Promise<T | false>): Promise<T> {
  let failure = "";
  const poll = (): Promise<T | null> =>
    check().then(
      (found) => (found === false ? null : found),
      (error: unknown) => {
        failure = `: ${reasonOf(error)}`;
        return null;
      },
    );
  const found = await pollUntil(poll, { seconds: WAIT_SECONDS });
  if (found === null) throw new Error(`timed out waiting for ${what}${failure}`);
  return found;
}
