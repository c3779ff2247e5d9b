/** Tests the MariaDB recipe and agent with host names other than node1 to node3. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { guideSteps } from "../testbed/guide-steps.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

const STEPS = guideSteps(
  readFileSync(join(installation.root, "docs/recipes/databases.md"), "utf8"),
);
/** The sandbox's nodes become db-1 to db-3, and their servers get ids as large as the recipe's. */
const FUNCTIONS = readFileSync(join(import.meta.dirname, "mariadb-sandbox.sh"), "utf8")
  .replaceAll(/(?<![\w\\-])n(?=[$123}])/g, "db-")
  .replace("server-id=$n", "server-id=199999999$n");

function commandWith(text: string): string {
  const commands = STEPS.flatMap((step) => (step.kind === "command" ? step.command : []));
  return commands.find((command) => command.includes(text))!;
}

describe.runIf(HAS_MACHINES)("MariaDB with other host names", { timeout: 300_000 }, () => {
  let sandbox: ServerSandbox;
  beforeAll(async () => void (sandbox = await startServerSandbox(FUNCTIONS)), 300_000);
  afterAll(() => sandbox?.remove());

  test("the recipe gives each server a valid id of its own", async () => {
    const text = await sandbox.must(`hostname() { echo $name; }
      for name in ash elm db-1 r1n1 r11n; do
        ${commandWith("server-id")}
        my_print_defaults --mariadbd | grep server-id
      done`);
    expect(new Set(text.match(/^--server-id=[1-9]\d{0,9}$/gm)).size).toBe(5);
  });

  test("the recipe lists the cluster's nodes", async () => {
    const load = commandWith("mariadb.crm").replace("/usr/lib/quorate/deploy", "/opt");
    const text = await sandbox.must(`quorate() {
        if [ $1 = crm ]; then echo 'ash db-1 r1n1 '; else cat "$4"; fi
      }
      ${load}`);
    expect(text).toContain('node_list="ash db-1 r1n1"');
  });

  test("the agent waits for a missing node, and promotes the complete copy", async () => {
    await sandbox.must("install_site >/dev/null 2>&1");
    await sandbox.must("create_site; rejoin 2; rejoin 3; monitor_primary 1");
    expect(await sandbox.must("record standbys")).toBe("db-2,db-3");
    await sandbox.must("cut_off 2; insert 1 1 10; crash 1");
    expect(await sandbox.must("each crash 3; elect 2")).toBe("missing:db-1,db-3");
    await sandbox.must("start 3; promote 3; rejoin 2; start 1; rejoin 1");
    expect(await sandbox.must("echo $(record primary; each rows 1 2 3)")).toBe("db-3 10 10 10");
  });
});
