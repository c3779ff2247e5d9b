/** Tests controlling a cluster from a machine outside it, and as unprivileged users on a node. */
import { appendFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import { startSystemdCluster } from "./machines/cluster.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import type { Result } from "./machines/shell.ts";

const MINUTES = 60_000;
const NODES = ["node1", "node2", "node3"];
/** The users' workstation, which is not a cluster node. */
const WORKSTATION = "node4";
const FORBIDDEN = 4;
const DISCONNECTED = 102;
/** A role that may read everything and change only one resource. */
const WEB_TEAM = `<acl_role id="web-team"><acl_permission id="w1" kind="read" xpath="/cib"/>
  <acl_permission id="w2" kind="write" reference="web"/></acl_role>`;
const ERIN = `<acl_target id="erin"><role id="web-team"/></acl_target>`;

const ONLY_ADMINISTRATORS = /only administrators may do this, and \w+ is not one/;
const NOT_THIS = /\w+ may not change \/cib\//;

let cluster: ObservedCluster;

describe.runIf(HAS_MACHINES)("access control", { timeout: 20 * MINUTES }, () => {
  beforeAll(async () => {
    const commands = ["quorate resource create web ocf:heartbeat:Dummy"];
    cluster = await startSystemdCluster({ machines: 4, members: NODES.length, commands });
    await runAsRoot(
      WORKSTATION,
      "for name in alice bob carol; do useradd --create-home $name; done",
    );
    await runAsRoot("node2", "for name in alice erin; do useradd --create-home $name; done");
  }, 20 * MINUTES);
  afterAll(() => cluster?.close());

  test("remote users may do exactly what their role allows", async () => {
    const roles = { alice: "operator", bob: "observer", carol: "administrator" };
    for (const [name, role] of Object.entries(roles)) {
      await logIn(name, `--role ${role}`);
      expect((await as(name, "quorate status")).stdout).toContain("Online: [ node1 node2 node3 ]");
    }
    const target = (await placeOfWeb()) === "node2" ? "node3" : "node2";
    const move = `quorate resource move web ${target}`;
    const property = "quorate property set no-quorum-policy=stop";
    await refused(as("bob", move), NOT_THIS);
    await refused(as("bob", "quorate node standby node3"), NOT_THIS);
    await refused(as("alice", property), NOT_THIS);
    const pause = "quorate node expect-pause node3 --for 5s";
    await refused(as("bob", pause), /bob may not set/);
    expect(await as("alice", pause)).toMatchObject({ code: 0, stderr: "" });
    await refused(as("alice", "quorate fence node3"), ONLY_ADMINISTRATORS);
    await refused(as("alice", "quorate user add dave --role observer"), ONLY_ADMINISTRATORS);
    expect(await as("alice", move)).toMatchObject({ code: 0, stderr: "" });
    expect(await placeOfWeb()).toBe(target);
    expect(await as("carol", property)).toMatchObject({ code: 0, stderr: "" });
    expect((await as("carol", "quorate user list")).stdout).toContain("bob    observer");
    expect((await as("carol", "quorate keys rotate")).stderr).toContain("run this on one of the");
    expect(cluster.fencings()).toEqual([]);
  });

  test("local users of a node need no token", async () => {
    await refused(on("node2", "erin", "quorate status"), /erin has no role in this cluster/);
    expect((await on("node2", "alice", "quorate node list")).stdout).toContain("node3  online");
    await refused(on("node2", "alice", "quorate fence node3"), ONLY_ADMINISTRATORS);
    await runAsRoot("node1", `quorate cib create --section acls --xml-text '${WEB_TEAM}'`);
    await runAsRoot("node1", `quorate cib create --section acls --xml-text '${ERIN}'`);
    for (const command of ["status", "resource disable web", "resource enable web"]) {
      expect(await on("node2", "erin", `quorate ${command}`)).toMatchObject({ code: 0 });
    }
    await refused(on("node2", "erin", "quorate resource disable power"), NOT_THIS);
    await refused(on("node2", "erin", "quorate node standby node3"), NOT_THIS);
  });

  test("when the node that a user logged in to is off, another node answers", async () => {
    await cluster.machine("node1").powerCut();
    const startMs = performance.now();
    expect((await as("alice", "quorate node list")).stdout).toContain("node2  online");
    print(
      `the answer of another node took ${((performance.now() - startMs) / 1_000).toFixed(1)} s`,
    );
    const change = async (): Promise<number> =>
      (await as("alice", "quorate node standby node3")).code;
    // the change succeeds as soon as there is a DC again
    await expect.poll(change, { timeout: MINUTES }).toBe(0);
    expect((await as("alice", "quorate node online node3")).code).toBe(0);
    await cluster.machine("node1").powerOn();
    await cluster.settled(2 * MINUTES, NODES);
  });

  test("a removed user gets a clear error", async () => {
    await runAsRoot("node1", "quorate user remove bob");
    await refused(
      as("bob", "quorate status"),
      /does not recognize your credentials; they may have been revoked/,
    );
  });

  test("after a key rotation, the error explains how to log in again", async () => {
    const rotated = await runAsRoot("node2", "quorate keys rotate");
    expect(rotated).toMatch(/users must log in again: alice, carol\./);
    const { code, stderr } = await as("alice", "quorate status");
    expect(code).toBe(DISCONNECTED);
    expect(stderr).toMatch(
      /web has new keys since you logged in.*run `quorate user add alice` on a node/s,
    );
    await logIn("alice");
    expect((await as("alice", "quorate node list")).stdout).toContain("node1  online");
    await cluster.settled(2 * MINUTES, NODES);
  });
});

async function logIn(name: string, role = ""): Promise<void> {
  const output = await runAsRoot("node1", `quorate user add ${name} ${role}`);
  expect(await as(name, loginCommand(output))).toMatchObject({ code: 0, stderr: "" });
}

async function refused(result: Promise<Result>, why: RegExp): Promise<void> {
  const { code, stderr } = await result;
  expect(stderr).toMatch(why);
  expect(code).toBe(FORBIDDEN);
}

async function placeOfWeb(): Promise<string | undefined> {
  const { resources } = await cluster.status("node1");
  return resources.find(({ id }) => id === "web")?.nodes[0];
}

const as = (user: string, command: string): Promise<Result> => on(WORKSTATION, user, command);

/** Runs a command as an unprivileged user. */
async function on(machine: string, user: string, command: string): Promise<Result> {
  const result = await cluster.machine(machine).run(`runuser -l ${user} -c '${command}'`);
  print(`${user}@${machine}$ ${withoutTokens(command)}\n${result.stdout}${result.stderr}`);
  return result;
}

/** Runs a command as root, and throws if it fails. */
async function runAsRoot(machine: string, command: string): Promise<string> {
  const output = await cluster.machine(machine).must(command);
  print(`root@${machine}# ${withoutTokens(command)}\n${withoutTokens(output)}`);
  return output;
}

function loginCommand(output: string): string {
  const [command] = /quorate login \S+ --token \S+/.exec(output) ?? [];
  if (command === undefined) throw new Error(`no \`quorate login\` in: ${output}`);
  return command;
}

const withoutTokens = (text: string): string => text.replaceAll(/--token \S+/g, "--token ...");

/** Prints text. If QUORATE_FIGURES is set, also appends the text to the file named there. */
function print(text: string): void {
  process.stdout.write(`${text}\n`);
  const file = process.env["QUORATE_FIGURES"];
  if (file !== undefined) appendFileSync(file, `${text}\n`);
}
