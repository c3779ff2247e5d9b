/** Tests each role's permissions on a real policy-engine. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { attribute, child, findById, serializeXml } from "@quorate/cib";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { PLANTED, ROLE_CIB, startRoleCluster } from "@quorate/fixtures/access-control-cluster";

const [FORBIDDEN, INVALID, UNSAFE] = [4, 65, 107];

let cluster;
beforeAll(async () => {
  cluster = await startRoleCluster();
}, 120_000);
afterAll(() => cluster?.stop());
afterEach(() => {
  const operation = { kind: "replace", section: "all", xml: ROLE_CIB, force: true };
  return cluster.client("root").cibApply(operation, "root");
});

const change = (user, verb, section, xml) =>
  cluster.run(user, "cib", verb, "--section", section, "--xml-text", xml);
const valueOf = async (id, user = "root") =>
  attribute(findById(await cluster.cib(user), id), "value");
const meta = (type, id, pair) =>
  `<${type} id="${id}"><meta_attributes id="${id}-m">${pair}</meta_attributes></${type}>`;
const pair = (name, value) => `<nvpair id="new" name="${name}" value="${value}"/>`;
const parameter = (id, xml) =>
  `<primitive id="${id}"><instance_attributes id="${id}-i">${xml}</instance_attributes></primitive>`;

/**
 * Asserts that `attempt` exits with `code`, and that neither the configuration nor its version has
 * changed.
 */
async function expectRefusal(code, attempt) {
  const state = async () => {
    const root = await cluster.cib();
    const { num_updates: _updates, ...attributes } = root.attributes;
    return [attributes, serializeXml(child(root, "configuration"))];
  };
  const before = await state();
  const result = await attempt();
  expect(result.code, result.text).toBe(code);
  expect(result.text).not.toContain(PLANTED);
  expect(await state()).toEqual(before);
  return result.text.replaceAll(/\s+/g, " ");
}

describe("attributes of <cib>", () => {
  test.each(['have-quorum="0"', 'validate-with="none"', 'admin_epoch="9"', 'update-user="x"'])(
    "an observer cannot set %s",
    async (setting) => {
      await expectRefusal(FORBIDDEN, () =>
        change("observer", "modify", "all", `<cib ${setting}/>`),
      );
    },
  );

  test.each(['have-quorum="0"', 'dc-uuid="n9"', 'crm_feature_set="3.0.0"'])(
    "root cannot set %s",
    async (setting) => {
      const attempt = () => change("root", "modify", "all", `<cib ${setting}/>`);
      expect(await expectRefusal(UNSAFE, attempt)).toContain("only the cluster may set");
    },
  );

  test("an observer cannot raise the version with an unchanged document", async () => {
    const xml = serializeXml(await cluster.cib("observer")).replace(
      / epoch="\d+"/,
      ' epoch="99999"',
    );
    await expectRefusal(0, () => change("observer", "replace", "all", xml));
  });

  test("root can modify with the document that it has read", async () => {
    const xml = serializeXml(await cluster.cib()).replace('"8080"', '"81"');
    expect(await change("root", "modify", "all", xml)).toMatchObject({ code: 0 });
    expect(await valueOf("web-port")).toBe("81");
  });
});

test.each([
  [
    "constraints",
    '<constraints><rsc_order id="o"><resource_set id="s"><resource_ref id="db"/><resource_ref id="web"/></resource_set></rsc_order></constraints>',
  ],
  ["tags", '<tag id="banned"><obj_ref id="web"/></tag>'],
  ["alerts", '<alert id="mail"><select><select_nodes/></select></alert>'],
  ["resources", '<primitive id="db"><meta_attributes id="empty"/></primitive>'],
])("an observer cannot add elements that have only an id to %s", async (section, xml) => {
  await expectRefusal(FORBIDDEN, () => change("observer", "modify", section, xml));
});

describe("an operator", () => {
  test.each([
    ["resource", "disable", "db"],
    ["resource", "enable", "pdu"],
    ["resource", "move", "web", "n1", "--no-wait"],
    ["crm_resource", "--ban", "-r", "web", "-N", "n1", "--lifetime", "PT5M"],
    ["crm", "resource", "stop", "web"],
    ["pcs", "resource", "disable", "web"],
    ["pcs", "resource", "ban", "web", "n1"],
    ["pcs", "node", "standby", "n1"],
    ["node", "standby", "n1"],
    ["property", "set", "maintenance-mode=true"],
  ])("can run %s %s %s", async (...args) => {
    const before = attribute(await cluster.cib(), "epoch");
    const { code, text } = await cluster.run("operator", ...args);
    expect(code, text).toBe(0);
    expect(attribute(await cluster.cib(), "epoch")).not.toBe(before);
    expect(await valueOf("db-dsn")).toContain(PLANTED);
  });

  test("can run pcs resource enable, which removes the target role", async () => {
    await cluster.run("operator", "pcs", "resource", "disable", "web");
    const { code, text } = await cluster.run("operator", "pcs", "resource", "enable", "web");
    expect(code, text).toBe(0);
    expect(text).toContain("CIB version is now");
  });

  const location = (more, inner = "") =>
    `<constraints><rsc_location id="cli-prefer-web" rsc="web" ${more}>${inner}</rsc_location></constraints>`;
  test.each([
    [
      "copy a password to a node",
      "nodes",
      '<node id="1"><instance_attributes id="n1-a"><nvpair id="x" name="standby" value="off"/></instance_attributes><instance_attributes id="more"><nvpair id-ref="db-pw" name="maintenance"/></instance_attributes></node>',
    ],
    ["set is-managed", "resources", meta("primitive", "web", pair("is-managed", "false"))],
    ["set an invalid role", "resources", meta("primitive", "db", pair("target-role", "x;id"))],
    ["disable a device", "resources", meta("primitive", "pdu", pair("target-role", "Stopped"))],
    ["disable its group", "resources", meta("group", "devices", pair("target-role", "Stopped"))],
    ["stop probes", "constraints", location('node="n1" score="1" resource-discovery="never"')],
    [
      "compare a password in a rule",
      "constraints",
      location(
        "",
        '<rule id="r" score="1"><expression id="e" attribute="#uname" operation="lt" value="pw" value-source="param"/></rule>',
      ),
    ],
  ])("cannot %s", async (_name, section, xml) => {
    await expectRefusal(FORBIDDEN, () => change("operator", "modify", section, xml));
  });

  test("cannot write other text than a boolean to standby", async () => {
    const set = (value) =>
      cluster.client("operator").setAttribute({ node: "n1", name: "standby", value });
    await expect(set("x;id")).rejects.toMatchObject({ code: "QUORATE_FORBIDDEN" });
    await set("on");
    await set(null);
  });

  test("cannot change a parameter through a pair that it shares", async () => {
    const shared = parameter("db", '<nvpair id-ref="web-role" name="mode"/>').replace(
      "db-i",
      "more",
    );
    expect(await change("root", "modify", "resources", shared)).toMatchObject({ code: 0 });
    const stopped = '<nvpair id="web-role" name="target-role" value="Stopped"/>';
    await expectRefusal(FORBIDDEN, () => change("operator", "modify", "resources", stopped));
    // The command stops the resource with a pair of its own
    const sharedParts = async () => {
      const cib = await cluster.cib("root");
      return ["db", "web-role"].map((id) => serializeXml(findById(cib, id)));
    };
    const before = await sharedParts();
    expect(await cluster.run("operator", "resource", "disable", "web")).toMatchObject({ code: 0 });
    expect(await sharedParts()).toEqual(before);
  });
});

describe("a user who may write one resource", () => {
  const withSet = (xml) => parameter("db", xml).replace("db-i", "more");

  test("can change it, and refer to a readable pair", async () => {
    const xml = withSet('<nvpair id-ref="web-port" name="port"/>');
    expect(await change("db-team", "modify", "resources", xml)).toMatchObject({ code: 0 });
  });

  test.each([
    ["refer to a secret", withSet('<nvpair id-ref="pdu-pw" name="port"/>')],
    ["refer to a denied pair", withSet('<nvpair id-ref="n1-site" name="port"/>')],
    [
      "refer to a set with a secret",
      '<primitive id="db"><instance_attributes id-ref="pdu-i"/></primitive>',
    ],
    ["give its agent a shared secret", withSet(pair("port", "secret:root"))],
    ["give a fence device a shared secret", '<nvpair id="pdu-pw" value="secret:root"/>'],
    ["rename its password", '<nvpair id="db-pw" name="port"/>'],
    ["disable a fence device", meta("primitive", "pdu", pair("target-role", "Stopped"))],
  ])("cannot %s", async (_name, xml) => {
    await expectRefusal(FORBIDDEN, () => change("db-team", "modify", "resources", xml));
  });

  test("can keep a shared secret that it was given, but not move it", async () => {
    const attempt = (xml) => change("db-team", "modify", "resources", xml);
    await change("root", "modify", "resources", withSet(pair("login", "secret:db")));
    await change("root", "modify", "resources", '<nvpair id="web-port" value="secret:web"/>');
    expect(await attempt('<nvpair id="db-licence" value="other"/>')).toMatchObject({ code: 0 });
    const moves = [
      '<nvpair id="new" name="port"/>',
      '<nvpair id="new" value="secret:web"/>',
      '<primitive id="db" type="Other"/>',
      withSet('<nvpair id-ref="web-port" name="port"/>'),
      parameter("pdu", '<nvpair id="copy" name="login" value="secret:db"/>'),
    ];
    for (const xml of moves) await expectRefusal(FORBIDDEN, () => attempt(xml));
  });

  test("cannot change the agent that marks a parameter private", async () => {
    const shown = serializeXml(findById(await cluster.cib("db-team"), "db"));
    const xml = shown.replace('class="ocf" provider="test"', 'class="systemd"');
    const text = await expectRefusal(FORBIDDEN, () =>
      change("db-team", "replace", "resources", xml),
    );
    expect(text).toContain("reveal the secret");
  });

  test("cannot send the password in a URL to another host", async () => {
    const xml = '<nvpair id="db-dsn" value="postgres://app:********@elsewhere/main"/>';
    await expectRefusal(INVALID, () => change("db-team", "modify", "resources", xml));
  });

  test("does not see a denied node attribute in the status", async () => {
    const [node] = (await cluster.client("db-team").status()).nodes;
    expect(node.attributes).toMatchObject({ site: "********", shared: "********" });
  });
});

describe("secrets", () => {
  test("an observer sees the mask in place of each kind", async () => {
    const ids = ["db-pw", "db-licence", "db-dsn", "web-alias", "room", "web-port", "pdu-ip"];
    expect(await Promise.all(ids.map((id) => valueOf(id, "observer")))).toEqual([
      "********",
      "********",
      "postgres://app:********@db/main",
      "********",
      "https://chat.example/********",
      "8080",
      "127.0.0.1",
    ]);
  });

  test("all parameters are masked if the agent's metadata is unavailable", async () => {
    await change("root", "modify", "resources", '<primitive id="web" type="NotInstalled"/>');
    expect(await valueOf("web-port", "observer")).toBe("********");
  });

  test.each([
    ["modify", (guess) => `<nvpair id="db-pw" value="${guess}"/>`],
    ["delete", (guess) => `<nvpair value="${guess}"/>`],
  ])("%s does not reveal whether a guessed password is right", async (verb, xmlOf) => {
    const right = await change("observer", verb, "resources", xmlOf(`${PLANTED}-pw`));
    expect(await change("observer", verb, "resources", xmlOf("wrong"))).toEqual(right);
  });

  test("write access with a read-only section does not make an administrator", async () => {
    expect(serializeXml(await cluster.cib("almost-admin"))).not.toContain(PLANTED);
    const confirmed = cluster.client("almost-admin").confirmFence({ node: "n1", by: "test" });
    await expect(confirmed).rejects.toMatchObject({ code: "QUORATE_FORBIDDEN" });
    expect(serializeXml(await cluster.cib("administrator"))).toContain(PLANTED);
  });
});

describe("masked values that are written back", () => {
  test("a backup says that it has no passwords, and restoring it keeps them", async () => {
    const { text } = await cluster.run("observer", "backup", "masked.xml");
    expect(text.replaceAll(/\s+/g, " ")).toContain("without passwords (6 masked values)");
    expect(readFileSync(join(cluster.folder, "masked.xml"), "utf8")).not.toContain(
      "including passwords",
    );
    const configuration = async () => serializeXml(child(await cluster.cib(), "configuration"));
    const before = await configuration();
    await change("root", "modify", "resources", '<nvpair id="web-port" value="81"/>');
    expect(await cluster.run("root", "restore", "masked.xml")).toMatchObject({ code: 0 });
    expect(await configuration()).toBe(before);
  });

  test("restoring is refused if a masked password no longer exists", async () => {
    await cluster.run("observer", "backup", "masked.xml");
    await change("root", "delete", "resources", '<nvpair id="db-licence"/>');
    const text = await expectRefusal(INVALID, () => cluster.run("root", "restore", "masked.xml"));
    expect(text).toContain("licence contains the mask");
  });

  test("a partial backup is marked as such and is not restored without --force", async () => {
    const { text } = await cluster.run("db-team", "backup", "part.xml");
    expect(text.replaceAll(/\s+/g, " ")).toContain("limited to the part that the role may read");
    await expectRefusal(UNSAFE, () => cluster.run("root", "restore", "part.xml"));
  });

  test("a masked document from an observer keeps the passwords when root loads it", async () => {
    const xml = serializeXml(await cluster.cib("observer")).replace('"8080"', '"81"');
    writeFileSync(join(cluster.folder, "edited.xml"), xml.replaceAll("*", "&#42;"));
    const file = join(cluster.folder, "edited.xml");
    expect(await cluster.run("root", "cibadmin", "-R", "-x", file)).toMatchObject({ code: 0 });
    expect([await valueOf("web-port"), await valueOf("pdu-pw")]).toEqual(["81", `${PLANTED}-pdu`]);
  });

  test("a new masked value is refused", async () => {
    const xml = parameter("web", pair("password", "********"));
    await expectRefusal(INVALID, () => change("root", "modify", "resources", xml));
    const attribute = { node: "n1", name: "token", value: "********" };
    await expect(cluster.client("root").setAttribute(attribute)).rejects.toThrow(/mask/);
  });
});
