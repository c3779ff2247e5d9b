/** Tests `quorate configure` against a fake cluster that holds a real CIB, and against a file. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Cib,
  type CibOperation,
  applyOperation,
  attribute,
  findById,
  parseCib,
  serializeCib,
  updateStatus,
  withAttribute,
} from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import type { CliEnvironment } from "@quorate/cli";
import { QuorateError } from "@quorate/core";
import type { ClusterStatus } from "@quorate/wire";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="4" num_updates="2" have-quorum="1" dc-uuid="node1">
  <configuration>
    <crm_config><cluster_property_set id="options"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="node1" uname="node1"/><node id="node2" uname="node2"/></nodes>
    <resources>
      <primitive id="web" class="ocf" provider="heartbeat" type="apache"><operations><op id="w" name="monitor" interval="10s"/></operations></primitive>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>`;

let directory: string;
let cib: Cib;
let operations: CibOperation[];
/**
 * Simulates a concurrent change: the fake cluster calls this function just before it applies each
 * write.
 */
let meanwhile: (() => void) | null;
let out: string;
let errors: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-configure-"));
  [cib, operations, meanwhile] = [load(CIB), [], null];
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function load(text: string): Cib {
  const loaded = parseCib(text);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
  return loaded.value.cib;
}

function apply(operation: CibOperation): void {
  const changed = applyOperation(cib, operation);
  if (!changed.ok)
    throw new QuorateError(changed.error.code, changed.error.issues[0]?.message ?? "");
  cib = changed.value;
}

const client: Partial<QuorateClient> = {
  status: async () => {
    const nodes = ["node1", "node2", "node3"].map((name) => ({ name }));
    return { cluster: "web", nodes } as unknown as ClusterStatus;
  },
  cibQuery: async () => ({
    xml: serializeCib(cib),
    version: cib.version,
    dc: null,
    haveQuorum: true,
  }),
  cibCheck: async () => {},
  async cibApply(operation) {
    meanwhile?.();
    operations.push(operation);
    apply(operation);
    return { version: cib.version };
  },
  close: () => {},
};

async function run(args: readonly string[], given: Partial<CliEnvironment> = {}): Promise<number> {
  [out, errors] = ["", ""];
  const environment = fakeCliEnvironment({
    env: { PATH: directory },
    cwd: directory,
    write: (text: string) => void (out += text),
    writeError: (text: string) => void (errors += text),
    connect: async () => client as QuorateClient,
    ...given,
  });
  return runCli(["configure", ...args], environment, "1.2.3");
}

const typed = (text: string): Partial<CliEnvironment> => ({ readInput: async () => text });
const valueOf = (id: string): string | null => {
  const found = findById(cib.root, id);
  return found === null ? null : attribute(found, "value");
};
const VIP = "primitive vip ocf:heartbeat:IPaddr2 params ip=10.0.0.1 op monitor interval=10s";

describe("a running cluster", () => {
  test("accepts one statement as arguments, including negative scores", async () => {
    expect(await run(VIP.split(" "))).toBe(0);
    expect(out).toBe("  * primitive vip: added\nCIB version is now 0.5.0\n");
    expect(await run("colocation apart -inf: vip web".split(" "))).toBe(0);
    expect(findById(cib.root, "apart")?.attributes["score"]).toBe("-INFINITY");
  });

  describe("with a real agent, which is called only for its metadata", () => {
    const given = (): Partial<CliEnvironment> => ({ agentDirectories: [directory] });
    beforeEach(() => {
      mkdirSync(join(directory, "test"));
      const actions = `<action name="start" timeout="60s"/><action name="stop" timeout="60s"/>
        <action name="monitor" timeout="30s" interval="15s" depth="0"/>`;
      const xml = `<resource-agent name="slow"><actions>${actions}</actions></resource-agent>`;
      const text = `#!/bin/sh\necho "$@" >> '${directory}/calls'\necho '${xml}'\n`;
      writeFileSync(join(directory, "test/slow"), text, { mode: 0o755 });
    });

    test("adds the agent's recommended operations and keeps explicit ones", async () => {
      const words = "primitive db ocf:test:slow op stop timeout=90s";
      expect(await run(words.split(" "), given())).toBe(0);
      expect(errors).toBe("");
      expect(await run(["show", "db"])).toBe(0);
      expect(out.split(/\s*\\?\n\s*/).filter((line) => line.startsWith("op"))).toEqual([
        "op stop timeout=90s",
        "op start timeout=60s",
        "op monitor interval=15s timeout=30s",
      ]);
      expect(readFileSync(join(directory, "calls"), "utf8")).toBe("meta-data\n");
    });

    test("accepts a shorter timeout than recommended, with a warning", async () => {
      const words = "primitive db ocf:test:slow op stop timeout=5s";
      expect(await run(words.split(" "), given())).toBe(0);
      expect(errors).toMatch(/ the agent of db advises 60 s for stop \(timeout is 5 s\)\. /);
    });

    test("warns about a missing agent but creates the resource", async () => {
      expect(
        await run("primitive db ocf:test:none op monitor interval=9s".split(" "), given()),
      ).toBe(0);
      expect(errors).toContain("cannot read the metadata of ocf:test:none on this machine");
      expect(findById(cib.root, "db")).not.toBeNull();
    });
  });

  test("applies all of standard input as one change", async () => {
    const text = `${VIP}\ngroup site vip web\nlocation here site 100: node1\ncommit\n`;
    expect(await run([], typed(text))).toBe(0);
    expect(operations).toHaveLength(1);
    expect(cib.version.epoch).toBe(5);
    expect(await run(["show", "site"])).toBe(0);
    expect(out).toBe("group site vip web\n");
  });

  test("applies nothing if a line is invalid, and reports its position", async () => {
    expect(await run([], typed(`${VIP}\ngrop site vip\n`))).toBe(65);
    expect(errors).toContain(`standard input:2:1: error: expected a statement`);
    expect(await run([], typed(`${VIP}\nlocation l vip 1: node1 role=Mster`))).toBe(65);
    expect(await run([], typed(`${VIP} op monitor interval=10s timeout=5s\n`))).toBe(0);
    expect(operations).toHaveLength(1);
  });

  test("reports only new warnings, with their line in the input", async () => {
    apply({
      kind: "create",
      section: "constraints",
      parentId: null,
      xml: `<rsc_location id="old" rsc="gone" node="node1" score="1"/>`,
    });
    expect(await run([], typed("\nprimitive a Dummy meta targetrole=Stopped op monitor 9s"))).toBe(
      0,
    );
    expect(errors).toMatch(
      /^standard input:2:24: warning: .*unknown meta-attribute targetrole; did you mean target-role\?\n$/,
    );
  });

  test("preserves a concurrent change", async () => {
    meanwhile = () => {
      meanwhile = null;
      const xml = `<cluster_property_set id="options"><nvpair id="o2" name="batch-limit" value="7"/></cluster_property_set>`;
      apply({ kind: "modify", section: "crm_config", xml, allowCreate: true });
    };
    expect(await run(["property", "stonith-timeout=90s"])).toBe(0);
    expect([valueOf("o2"), valueOf("options-stonith-timeout")]).toEqual(["7", "90s"]);
    expect(operations).toHaveLength(2);
  });

  test("retries while the status section keeps changing", async () => {
    let count = 0;
    meanwhile = () => {
      if ((count += 1) < 4)
        cib = updateStatus(cib, (status) => withAttribute(status, "n", `${count}`));
    };
    expect(await run(["property", "stonith-timeout=90s"])).toBe(0);
    expect([valueOf("options-stonith-timeout"), count]).toEqual(["90s", 4]);
    expect(cib.root.children.find(({ name }) => name === "status")?.attributes["n"]).toBe("3");
  });

  test("gives up after repeated conflicts", async () => {
    let count = 0;
    meanwhile = () => {
      const xml = `<cluster_property_set id="options"><nvpair id="o2" name="batch-limit" value="${(count += 1)}"/></cluster_property_set>`;
      apply({ kind: "modify", section: "crm_config", xml, allowCreate: true });
    };
    expect(await run(["property", "stonith-timeout=90s"])).toBe(1);
    expect(errors).toContain("nothing was changed. Try again");
    expect(count).toBe(10);
  });

  test("--dry-run prints the change without applying it", async () => {
    expect(await run(["--dry-run", "delete", "web"])).toBe(0);
    expect(out).toBe("  * primitive web: removed\nDry run: nothing was changed\n");
    expect(operations).toEqual([]);
  });

  test("rejects node statements for nodes that are not in the cluster", async () => {
    expect(await run([], typed("node alice\nnode node3 attributes rack=1"))).toBe(65);
    expect(errors).toContain(
      "standard input:1:6: error: unknown node alice: the cluster has node1, node2, node3",
    );
    expect(errors).not.toContain("called node3");
    expect(await run("node node3 attributes rack=1".split(" "))).toBe(0);
  });

  test("translates Pacemaker 1 options to their current sections", async () => {
    expect(await run(["property", "default-resource-stickiness=100"])).toBe(0);
    expect(errors).toContain("became resource-stickiness=100 in rsc_defaults");
    expect(await run(["show", "rsc_defaults"])).toBe(0);
    expect(out).toContain("resource-stickiness=100");
  });

  test.each([
    ["primitive web Dummy", 108, "web already exists"],
    ["delete wep", 105, "wep does not exist; did you mean web?"],
    ["show wep", 105, "there is no wep; did you mean web?"],
    ["load upd x.crm", 64, "load takes update, replace or push"],
    ["load update x.crm", 66, "x.crm cannot be read: there is no such file"],
    ["delete web --dryrun", 64, "unknown option --dryrun"],
    ["edit", 64, "configure load push FILE"],
  ])("%s exits with %i", async (words, exit, message) => {
    expect(await run(words.split(" "))).toBe(exit);
    expect(errors).toContain(message);
    expect(operations).toEqual([]);
  });

  test("is not changed when CIB_shadow names another CIB", async () => {
    const environment = { env: { CIB_shadow: "try", CIB_shadow_dir: directory } };
    expect(await run(["delete", "web"], environment)).toBe(66);
    expect(operations).toEqual([]);
  });
});

describe("a file", () => {
  const path = (name: string): string => join(directory, name);
  const noCluster = { connect: () => Promise.reject(new Error("a cluster was asked")) };

  beforeEach(() =>
    writeFileSync(path("cib.xml"), CIB.replace("<resources>", "<resources><!-- kept -->")),
  );

  test("is edited in place, and reloading the output of show changes nothing", async () => {
    writeFileSync(path("site.crm"), `node alice\n${VIP}\ngroup site vip web\n`);
    expect(await run(["--file", "cib.xml", "load", "update", "site.crm"], noCluster)).toBe(0);
    const text = readFileSync(path("cib.xml"), "utf8");
    expect([text.includes("<!-- kept -->"), text.includes(`<group id="site">`)]).toEqual([
      true,
      true,
    ]);
    expect(await run(["--file", "cib.xml", "show"], noCluster)).toBe(0);
    writeFileSync(path("all.crm"), out);
    expect(await run(["--file", "cib.xml", "load", "replace", "all.crm"], noCluster)).toBe(0);
    expect(out).toBe("No changes needed\n");
    expect(await run(["--file", "cib.xml", "verify"], noCluster)).toBe(0);
  });

  test("can be selected with CIB_file", async () => {
    const environment = { ...noCluster, env: { CIB_file: path("cib.xml") } };
    expect(await run(["delete", "web"], environment)).toBe(0);
    expect(readFileSync(path("cib.xml"), "utf8")).not.toContain("apache");
  });

  test("cannot be loaded as statements if it is XML", async () => {
    expect(await run(["--file", "cib.xml", "load", "replace", "cib.xml"], noCluster)).toBe(65);
    expect(errors).toContain("quorate cib replace cib.xml");
  });
});

describe("no word is dropped", () => {
  test.each([
    [["verify", "cib.xml"], 64],
    [["delete", "web", "-f", "draft.xml"], 64],
    [["commit", "delete", "web"], 65],
  ])("configure %j is refused", async (args, exit) => {
    expect([await run(args), operations]).toEqual([exit, []]);
  });

  test("a statement behind commit on the same line is an error", async () => {
    expect(await run([], typed(`${VIP}\ncommit delete web\n`))).toBe(65);
    expect(errors).toContain('expected the end of the line after commit, found "delete"');
    expect(operations).toEqual([]);
  });

  test("--dry-run holds for a commit at the prompt", async () => {
    const lines = ["delete web", "commit", "quit"];
    const prompt = { ask: async () => ({ line: lines.shift() ?? "quit" }), close: () => {} };
    expect(await run(["--dry-run"], { isTyped: true, openTypedLines: () => prompt })).toBe(0);
    expect(out).toContain("Dry run: nothing was changed");
    expect(operations).toEqual([]);
  });

  test("deleting a resource named fencing_topology keeps the fencing levels", async () => {
    const device =
      "primitive pdu stonith:apc-pdu-snmp params ip=a community=x pcmk_host_list=node1";
    const text = `${device}\nfencing_topology node1: pdu\nprimitive fencing_topology Dummy\n`;
    expect(await run([], typed(text))).toBe(0);
    expect(await run(["delete", "fencing_topology"])).toBe(0);
    expect(findById(cib.root, "fencing_topology")).toBeNull();
    expect(serializeCib(cib)).toContain("<fencing-level");
  });
});
