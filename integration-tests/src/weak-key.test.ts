/**
 * Replaces a cluster key that an import derived from no secret, with the commands of
 * docs/security.md. The machines have no SSH server, so `cp` stands in for `scp`.
 */
import { execSync, spawnSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { importedSecrets } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import { serversOf } from "./testbed/double-active-resource-detector.ts";
import { guideSections } from "./testbed/guide-steps.ts";
import { STEP_TIMEOUT_MS, startTestCluster } from "./testbed/test-cluster.ts";

const PAGE = readFileSync(join(installation.root, "docs", "security.md"), "utf8");
const COMMANDS = guideSections(PAGE)
  .find(({ title }) => title === "A new cluster key")!
  .steps.flatMap((step) => (step.kind === "command" ? [step.command] : []));
const KEY_FILE = /(?:(node\d):)?\/etc\/quorate\/keys\/(?:cluster\.key)?/g;
const WEAK = importedSecrets("", "test")("cluster key");
const NODES = ["node1", "node2", "node3"];
const LIMITS = { timeout: 2 * STEP_TIMEOUT_MS, interval: 500 };
const HARM = /^(?:node\.(?:lost|left)|fencing\.|resource\.(?:started|stopped|failed))/;

test.each([{ secure: true }, { secure: false }])(
  "a computable key is critical until it is replaced by hand, without an outage (secure: $secure)",
  async ({ secure }) => {
    const cluster = await startTestCluster({ nodes: 3, groups: 2, secure, clusterKey: WEAK });
    onTestFinished(() => cluster.close());
    const keyFile = (node: string): string => join(cluster.machine(node).place.dir, "cluster.key");
    const keys = (): string[] => NODES.map((node) => readFileSync(keyFile(node), "utf8").trim());
    const type = (command: string): unknown =>
      execSync(
        command.replace(/^scp /, "cp ").replaceAll(KEY_FILE, (_, on) => keyFile(on ?? "node1")),
      );
    const conditions = async (): Promise<string[]> =>
      (await cluster.status("node2")).conditions
        .filter(({ kind }) => kind.includes("key"))
        .map(({ node, severity, kind, reason }) => `${node} ${severity} ${kind} ${reason}`.trim())
        .toSorted();
    const refusesRotation = async (says: RegExp): Promise<void> => {
      const before = keys();
      const { code, stderr } = await cluster.cli("node1", "keys", "rotate");
      expect([code === 0, keys()]).toEqual([false, before]);
      expect(stderr).toMatch(says);
    };
    const servers = () => serversOf(cluster).toSorted((a, b) => a.group - b.group);
    await cluster.settled();
    const [before, mark] = [servers(), cluster.events.mark()];

    await expect.poll(conditions, LIMITS).toEqual(NODES.map((one) => `${one} critical weak-key`));
    const health = await cluster.cli("node2", "health");
    expect(health).toMatchObject({ code: 2, stdout: expect.stringContaining("openssl rand") });
    expect(health.stdout).not.toContain(WEAK);
    expect(await cluster.cli("node2", "wait", "healthy")).toMatchObject({ code: 0 });
    expect(await cluster.cli("node2", "upgrade", "finish")).toMatchObject({ code: 0 });
    await refusesRotation(/anyone\s+can\s+compute\s+its\s+cluster\s+key/);
    const share = () =>
      cluster.client("node1").setSecret({ name: "pdu", value: "private", by: "test" });
    if (secure) {
      await expect(share()).rejects.toThrow(/the secret would not stay private.*openssl rand/);
      const pushed = await cluster.cli(
        "node1",
        "file",
        "push",
        join(cluster.layout.dir, "cib.xml"),
      );
      expect(pushed.stderr).toContain("the file would not stay private");
    }

    const [create = "", toNode2 = "", toNode3 = ""] = COMMANDS;
    type(create);
    type(toNode2);
    await expect
      .poll(conditions, LIMITS)
      .toEqual([
        "node1 critical weak-key previous",
        "node2 critical weak-key previous",
        "node3 critical weak-key",
      ]);
    await refusesRotation(/still\s+accepts/);
    type(toNode3);
    await expect.poll(conditions, LIMITS).toEqual([]);
    if (secure) await share();

    const [key = ""] = keys();
    expect([key === WEAK, keys()]).toEqual([false, [key, key, key]]);
    expect(NODES.map((node) => statSync(keyFile(node)).mode & 0o777)).toEqual([
      0o600, 0o600, 0o600,
    ]);
    // No log, store or event has either key, and no configuration accepts the old one
    const holders = (text: string): string[] =>
      spawnSync("grep", ["-rlF", "-e", text, cluster.layout.dir]).stdout.toString().match(/.+/g) ??
      [];
    const isKeyFile = (file: string) => /\/cluster\.key(?:\.common)?$|\.last-good\//.test(file);
    expect(holders(key)).toContain(keyFile("node1"));
    expect([...holders(WEAK), ...holders(key).filter((file) => !isKeyFile(file))]).toEqual([]);
    const rotate = async (): Promise<boolean> =>
      (await cluster.cli("node1", "keys", "rotate")).code === 0;
    await cluster.until("a rotation under the new key", rotate, 2 * STEP_TIMEOUT_MS);
    expect(keys()).not.toContain(key);
    expect(cluster.events.find({ after: mark }).filter((event) => HARM.test(event.type))).toEqual(
      [],
    );
    expect([servers(), cluster.switchings]).toEqual([before, []]);
    expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]);
  },
  8 * STEP_TIMEOUT_MS,
);
