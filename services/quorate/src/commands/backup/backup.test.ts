/** Tests `quorate backup` and `restore` with real files and a fake client that holds a real CIB. */
import {
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Cib,
  applyOperation,
  attribute,
  child,
  descendants,
  parseCib,
  serializeCib,
} from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { FEATURE_LEVEL, QuorateError } from "@quorate/core";
import type { ClusterStatus } from "@quorate/wire";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="4" num_updates="2" have-quorum="1" dc-uuid="node1">
  <configuration>
    <crm_config><cluster_property_set id="options"><nvpair id="o1" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
    <nodes>
      <node id="node1" uname="node1"/>
      <node id="node2" uname="node2"><instance_attributes id="n2"><nvpair id="n2-s" name="standby" value="on"/></instance_attributes></node>
    </nodes>
    <resources>
      <primitive id="pdu" class="stonith" type="apcmastersnmp"><instance_attributes id="p"><nvpair id="p1" name="ipaddr" value="10.0.0.9"/><nvpair id="p2" name="passwd" value="geheim"/></instance_attributes></primitive>
      <group id="web">
        <primitive id="web_ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="w"><nvpair id="w1" name="ip" value="10.0.0.1"/></instance_attributes></primitive>
      </group>
    </resources>
    <constraints><rsc_location id="here" rsc="web" node="node1" score="100"/></constraints>
  </configuration>
  <status><node_state id="node1" uname="node1" crmd="online"/></status>
</cib>`;

let directory: string;
let cib: Cib;
let cluster: string;
let out: string;
let errors: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-backup-"));
  [cib, cluster, out, errors] = [load(CIB), "pvfs", "", ""];
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function load(text: string): Cib {
  const loaded = parseCib(text);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
  return loaded.value.cib;
}

const client: Partial<QuorateClient> = {
  status: async () => {
    const nodes = ["node1", "node2"].map((name) => ({ name }));
    return { cluster, nodes, featureLevel: FEATURE_LEVEL } as unknown as ClusterStatus;
  },
  listRecipients: async () => [],
  exportSecrets: async () => [],
  listFiles: async () => [],
  cibQuery: async () => ({
    xml: serializeCib(cib),
    version: cib.version,
    dc: "node1",
    haveQuorum: true,
  }),
  async cibApply(operation) {
    const changed = applyOperation(cib, operation);
    if (!changed.ok)
      throw new QuorateError(
        changed.error.code,
        changed.error.issues.map(({ message }) => message).join(),
      );
    cib = changed.value;
    return { version: cib.version };
  },
  close: () => {},
};

async function run(...args: string[]): Promise<number> {
  [out, errors] = ["", ""];
  const environment = fakeCliEnvironment({
    cwd: directory,
    write: (text: string) => void (out += text),
    writeError: (text: string) => void (errors += text),
    connect: async () => client as QuorateClient,
  });
  return runCli(args, environment, "1.2.3");
}

/** Simulates a change to one section by another user. */
async function change(
  section: "resources" | "crm_config" | "constraints" | "status",
  xml: string,
): Promise<void> {
  await client.cibApply?.({ kind: "modify", section, xml, allowCreate: true }, "root");
}

const path = (name: string): string => join(directory, name);
const read = (name: string): string => readFileSync(path(name), "utf8");
const valueOf = (id: string): string | null => {
  const found = [...descendants(cib.root)].find((element) => attribute(element, "id") === id);
  return found === undefined ? null : attribute(found, "value");
};
const statusText = (): string => JSON.stringify(child(cib.root, "status"));

test("a restore keeps the protected properties that the backup lacks", async () => {
  expect(await run("backup", "b.xml")).toBe(0);
  const pair = '<nvpair id="o2" name="pause-tolerance" value="10s"/>';
  await change("crm_config", `<cluster_property_set id="options">${pair}</cluster_property_set>`);
  expect(await run("restore", "b.xml")).toBe(0);
  expect(errors).toContain("kept pause-tolerance, which the new configuration lacks");
  expect([out, valueOf("o2")]).toEqual([expect.stringContaining("No changes"), "10s"]);
});

describe("backup", () => {
  test("writes an owner-only file that is a valid CIB", async () => {
    expect(await run("backup", "b.xml")).toBe(0);
    expect(statSync(path("b.xml")).mode & 0o777).toBe(0o600);
    expect(read("b.xml")).toMatch(
      /<\?quorate-backup cluster="pvfs" time="20[^"]+Z" nodes="node1 node2" cib="0\.4\.2" feature-level="\d+" program="1\.2\.3"\?>/,
    );
    expect(read("b.xml")).toContain("geheim");
    expect(out).not.toContain("geheim");
    expect(await run("cib", "verify", "b.xml")).toBe(0);
  });

  test("replaces an existing file, resets its mode and preserves a symlink", async () => {
    writeFileSync(path("old.xml"), "old", { mode: 0o644 });
    symlinkSync("old.xml", path("link.xml"));
    expect(await run("backup", "link.xml")).toBe(0);
    expect([statSync(path("old.xml")).mode & 0o777, read("old.xml").startsWith("<?xml")]).toEqual([
      0o600,
      true,
    ]);
    expect(readFileSync(path("link.xml"), "utf8")).toBe(read("old.xml"));
  });

  test("writes to standard output or a device", async () => {
    expect(await run("backup", "-")).toBe(0);
    expect(load(out).version).toEqual(cib.version);
    expect(await run("backup", "/dev/null")).toBe(0);
    expect(statSync("/dev/null").isCharacterDevice()).toBe(true);
  });

  test("exits with 73 and leaves nothing if the file cannot be written", async () => {
    expect(await run("backup", "missing/b.xml")).toBe(73);
    expect(errors).toContain("missing/b.xml cannot be written: ENOENT");
    expect(existsSync(path("missing"))).toBe(false);
  });
});

describe("restore", () => {
  beforeEach(async () => {
    await run("backup", "b.xml");
  });

  /** Makes several changes for the restore to undo. */
  async function makeChanges(): Promise<void> {
    await change(
      "resources",
      `<primitive id="web_ip"><instance_attributes id="w"><nvpair id="w1" value="10.0.0.2"/></instance_attributes></primitive>`,
    );
    await change(
      "resources",
      `<primitive id="pdu"><instance_attributes id="p"><nvpair id="p2" value="anders"/></instance_attributes></primitive>`,
    );
    await change(
      "resources",
      `<primitive id="new" class="ocf" provider="heartbeat" type="Dummy"/>`,
    );
    await change(
      "crm_config",
      `<cluster_property_set id="options"><nvpair id="o1" value="false"/></cluster_property_set>`,
    );
  }

  test("lists the changes without secrets and keeps the status section", async () => {
    await makeChanges();
    const [before, status] = [cib.version, statusText()];
    expect(await run("restore", "b.xml")).toBe(0);
    expect(out).toBe(
      `  * option stonith-enabled: "false" becomes "true"\n` +
        "  * primitive pdu: passwd\n  * group web: web_ip ip\n  * primitive new: removed\n" +
        `Restored. CIB version is now 0.${before.epoch + 1}.0\n`,
    );
    expect([valueOf("w1"), valueOf("p2"), valueOf("o1")]).toEqual(["10.0.0.1", "geheim", "true"]);
    expect(statusText()).toBe(status);
    expect(await run("restore", "b.xml")).toBe(0);
    expect(out).toBe("No changes: the cluster already has this configuration\n");
  });

  test("--dry-run prints the changes without applying them", async () => {
    await makeChanges();
    const before = cib;
    expect(await run("restore", "--dry-run", "b.xml")).toBe(0);
    expect([out.includes("group web: web_ip ip"), cib]).toEqual([true, before]);
  });

  test("rejects another cluster's backup and a file without a header", async () => {
    await makeChanges();
    cluster = "other";
    const before = cib;
    expect(await run("restore", "b.xml")).toBe(107);
    expect(errors).toContain("b.xml is a backup of the cluster pvfs. This cluster is other");
    writeFileSync(path("plain.xml"), CIB);
    expect(await run("restore", "plain.xml")).toBe(107);
    expect(errors).toContain("its cluster is unknown");
    expect(cib).toBe(before);
    expect(await run("restore", "--force", "b.xml")).toBe(0);
    expect(valueOf("w1")).toBe("10.0.0.1");
  });

  test("restores settings only for nodes that the cluster has", async () => {
    const other = CIB.replace(
      `<node id="node1" uname="node1"/>`,
      `<node id="x" uname="node1"/><node id="y" uname="node9"/>`,
    ).replace(`value="on"`, `value="off"`);
    writeFileSync(path("other.xml"), other);
    expect(await run("restore", "--force", "other.xml")).toBe(0);
    expect(out).toContain("Skipped the settings of nodes that are not in the cluster: node9");
    expect(out).toContain("  * node node2: standby\n");
    const nodes = child(child(cib.root, "configuration")!, "nodes")!.children;
    expect(nodes.map((node) => attribute(node, "id"))).toEqual(["node1", "node2"]);
  });

  test("reports file errors with line numbers and changes nothing", async () => {
    const before = cib;
    writeFileSync(path("bad.xml"), read("b.xml").replace("<constraints>", "<constraint>"));
    expect(await run("restore", "bad.xml")).toBe(65);
    expect(errors).toMatch(/^bad\.xml:\d+:\d+: error: /);
    expect(await run("restore", "missing.xml")).toBe(66);
    expect(cib).toBe(before);
  });

  const encodings: readonly (readonly [string, (text: string) => Buffer])[] = [
    ["Windows line ends", (text) => Buffer.from(text.replaceAll("\n", "\r\n"))],
    ["a byte order mark", (text) => Buffer.from(`\uFEFF${text}`)],
    [
      "UTF-16, as Windows writes it",
      (text) => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le"),
    ],
    [
      "declared Latin-1",
      (text) =>
        Buffer.from(
          text.replace("UTF-8", "ISO-8859-1").replace("10.0.0.1", "M\u00fcnchen"),
          "latin1",
        ),
    ],
  ];
  test.each(encodings)("reads %s", async (_, encode) => {
    const text = read("b.xml");
    await makeChanges();
    writeFileSync(path("b.xml"), encode(text));
    expect(await run("restore", "b.xml"), errors).toBe(0);
    expect(["10.0.0.1", "M\u00fcnchen"]).toContain(valueOf("w1"));
  });

  /**
   * Arranges for `work` to run after `quorate restore` has read the configuration and before it
   * writes the new configuration.
   */
  function meanwhile(work: () => Promise<void>): void {
    const { cibApply } = client;
    client.cibApply = async (operation, by) => {
      client.cibApply = cibApply!;
      await work();
      return cibApply!(operation, by);
    };
  }

  test("does not overwrite a concurrent configuration change", async () => {
    await makeChanges();
    meanwhile(() => change("constraints", `<rsc_location id="here" score="5"/>`));
    expect(await run("restore", "b.xml")).toBe(1);
    expect(errors).toContain("somebody else changed the configuration just now. Try again");
    expect([valueOf("w1"), out]).toEqual(["10.0.0.2", expect.not.stringContaining("Restored")]);
  });

  test("succeeds despite a concurrent status change", async () => {
    await makeChanges();
    meanwhile(() => change("status", `<node_state id="node1" crmd="offline"/>`));
    expect(await run("restore", "b.xml"), errors).toBe(0);
    expect([valueOf("w1"), statusText()]).toEqual(["10.0.0.1", expect.stringContaining("offline")]);
  });
});
