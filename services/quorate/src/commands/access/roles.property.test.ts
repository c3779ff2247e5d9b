/**
 * Property test in which users try random configuration changes on a real policy-engine, over gRPC
 * and with `cibadmin`. The checks are based only on docs/security.md and use no code from
 * @quorate/access.
 */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { attribute, child, descendants, serializeXml, withChildren } from "@quorate/cib";
import { Prng } from "@quorate/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  editedDocument,
  pick,
  randomEdit,
  randomOperation,
  xpathOf,
} from "@quorate/fixtures/random-cib-changes";
import { PLANTED, ROLE_CIB, startRoleCluster } from "@quorate/fixtures/access-control-cluster";

const SEED = Number(process.env["QUORATE_ROLES_SEED"] ?? 41);
const CHANGES_DEFAULT = process.env["QUORATE_TEST_ALL_SEEDS"] === "1" ? 200 : 50;
const CHANGES = Number(process.env["QUORATE_ROLES_CHANGES"] ?? CHANGES_DEFAULT);
const LIMIT_MS = Math.max(CHANGES, 200) * 3_000;

let cluster;
beforeAll(async () => {
  cluster = await startRoleCluster();
}, 120_000);
afterAll(() => cluster?.stop());

/**
 * Tries one random change as `user`. Returns a description of the change, and all output that the
 * user saw.
 */
async function tryChange(prng, user, shown) {
  const edit = randomEdit(prng, shown);
  const way = prng.below(10);
  if (way > 1) {
    const operation = randomOperation(prng, edit);
    const answer = await cluster.client(user).cibApply(operation, user).catch(String);
    return `${JSON.stringify(operation)}\n${JSON.stringify(answer)}`;
  }
  const args = way === 0 ? xpathArguments(edit) : await patchArguments(user, shown, edit);
  const { text } = await cluster.run(user, "cibadmin", ...args);
  return `cibadmin ${args.join(" ")}\n${text}`;
}

function xpathArguments(edit) {
  const where = ["--xpath", xpathOf(edit)];
  if (edit.replacement === null) return ["--delete", ...where];
  if (edit.added !== null) return ["--create", ...where, "--xml-text", serializeXml(edit.added)];
  return ["--modify", ...where, "--xml-text", serializeXml(withChildren(edit.replacement, []))];
}

async function patchArguments(user, shown, edit) {
  const [before, after] = ["before.xml", "after.xml"].map((name) => join(cluster.folder, name));
  writeFileSync(before, serializeXml(editedDocument({ path: [shown], replacement: shown })));
  writeFileSync(after, serializeXml(editedDocument(edit)));
  const { text } = await cluster.run(user, "crm_diff", "-o", before, "-n", after, "--no-version");
  return ["--patch", "--xml-text", text];
}

const withoutStatus = (root) => withChildren(root, [child(root, "configuration")]);

const BOOLEAN = /^(?:true|false|on|off|yes|no|y|n|0|1)$/;

/** True if docs/security.md allows a user with the operator role to write this element. */
function isOperators({ name, attributes, children }, owner) {
  if (name === "rsc_location") {
    const text = children.map((one) => serializeXml(one)).join("");
    const isMove = [`cli-prefer-${attributes.rsc}`, `cli-ban-${attributes.rsc}-on-n1`];
    const isPlain = !/value-source|attribute="(?!#uname)|<resource_set|id-ref/.test(text);
    return isMove.includes(attributes.id) && isPlain && !("resource-discovery" in attributes);
  }
  if (name !== "nvpair" || "id-ref" in attributes) return false;
  const [resource, set] = owner.slice(-2);
  if (attributes.name === "target-role") {
    const isDevice = ["pdu", "devices"].includes(resource.attributes.id);
    const roles = isDevice ? ["Started"] : ["Started", "Stopped"];
    const isResource = ["primitive", "group"].includes(resource.name);
    return isResource && set.name === "meta_attributes" && roles.includes(attributes.value);
  }
  const names = { node: ["standby", "maintenance"], crm_config: ["maintenance-mode"] };
  return names[resource.name]?.includes(attributes.name) && BOOLEAN.test(attributes.value);
}

/**
 * Returns the part of `element` that a user with the operator role must not change. Omits the
 * elements that an operator may write, and sets that contain only such elements.
 */
function protectedPart(element, above = []) {
  if (isOperators(element, above)) return [];
  const kept = element.children.flatMap((one) => protectedPart(one, [...above, element]));
  const isSet = /_attributes$|^cluster_property_set$/.test(element.name);
  const isPlain = Object.keys(element.attributes).join() === "id";
  if (isSet && isPlain && kept.length === 0) return [];
  const { epoch: _epoch, num_updates: _updates, ...attributes } = element.attributes;
  return [{ ...element, attributes, children: kept }];
}

test(
  "an observer never changes the CIB, and an operator makes only documented changes",
  async () => {
    const prng = new Prng(SEED);
    let before = await cluster.cib();
    let shown = await cluster.cib("observer");
    let accepted = 0;
    for (let step = 0; step < 2 * CHANGES; step += 1) {
      const user = step % 3 === 0 ? "observer" : "operator";
      const tried = `seed ${SEED}, step ${step}, ${user}: ${await tryChange(prng, user, shown)}`;
      const after = await cluster.cib();
      const raised = Number(attribute(after, "epoch")) - Number(attribute(before, "epoch"));
      expect(user === "observer" ? [0] : [0, 1], tried).toContain(raised);
      const partOf = (root) => (user === "observer" ? [root] : protectedPart(root));
      const [was, is] = [before, after].map((root) => {
        const { num_updates: _updates, ...attributes } = root.attributes;
        return serializeXml(partOf({ ...withoutStatus(root), attributes })[0], { indent: true });
      });
      expect(is, tried).toBe(was);
      accepted += raised;
      before = after;
      if (raised > 0) shown = await cluster.cib("observer");
    }
    expect(accepted).toBeGreaterThan(CHANGES / 20);
  },
  LIMIT_MS,
);

const READS = [
  ["status"],
  ["status", "--output-as", "json"],
  ["cib", "query"],
  ["configure", "show"],
  ["crm_mon", "-1", "-A"],
  ["crm_mon", "--output-as=xml"],
  ["cibadmin", "--query", "--xpath", "//nvpair"],
  ["crm_resource", "-r", "db", "-g", "licence"],
  ["pcs", "resource", "config"],
  ["why", "db"],
  ["simulate"],
  ["events"],
  ["notify", "list"],
  ["backup", "-"],
];

test(
  "a planted secret never reaches a user who is not an administrator",
  async () => {
    const prng = new Prng(SEED + 1);
    const root = cluster.client("root");
    await root.cibApply({ kind: "replace", section: "all", xml: ROLE_CIB, force: true }, "root");
    await root.setAttribute({ node: "n1", name: "api-token", value: `${PLANTED}-transient` });
    const users = ["observer", "operator", "db-team"];
    for (let step = 0; step < CHANGES; step += 1) {
      const user = pick(prng, users);
      const shown = await cluster.cib(user);
      const tried = await tryChange(prng, user, shown);
      const where = `seed ${SEED}, step ${step}, ${user}: ${tried}`;
      const client = cluster.client(pick(prng, users));
      const read = step < READS.length || step % 8 === 0 ? READS[step % READS.length] : null;
      const outputs = [
        tried,
        serializeXml(shown),
        JSON.stringify(await client.status()),
        read === null ? "" : (await cluster.run("operator", ...read)).text,
      ];
      expect(outputs.join("\n"), where).not.toContain(PLANTED);
    }
    for (const read of READS) {
      const { code, text } = await cluster.run("observer", ...read);
      expect(text, read.join(" ")).not.toContain(PLANTED);
      expect(code, `${read.join(" ")}: ${text}`).not.toBe(64);
    }
    expect((await cluster.run("observer", "report", "report.tar.gz")).code).toBe(0);
    const archive = join(cluster.folder, "report.tar.gz");
    const { stdout: report } = spawnSync("tar", ["-xzOf", archive], { encoding: "utf8" });
    expect(report).toContain("api-token of n1 is ********");
    expect(report).not.toContain(PLANTED);
    expect(
      cluster
        .log()
        .split("\n")
        .filter((line) => line.includes(PLANTED)),
    ).toEqual([]);
    const values = [...descendants(await cluster.cib())].map((one) => attribute(one, "value"));
    expect(values.join()).toContain(PLANTED);
    expect(values.join()).not.toContain("********");
  },
  LIMIT_MS,
);
