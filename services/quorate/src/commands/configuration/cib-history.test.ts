/** Tests `cib history`, `diff` and `revert`, and the change events, on a real policy-engine. */
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  PLANTED,
  type RoleCluster,
  startRoleCluster,
} from "@quorate/fixtures/access-control-cluster";

let cluster: RoleCluster;
beforeAll(async () => {
  cluster = await startRoleCluster();
});
afterAll(() => cluster.stop());

// The first lookup of an agent's private parameters may take too long on a busy machine
beforeAll(async () => {
  await cluster.cib("observer");
});

async function setPair(id: string, value: string): Promise<string> {
  const xml = `<nvpair id="${id}" value="${value}"/>`;
  const operation = { kind: "modify", section: "resources", xml, allowCreate: false } as const;
  const { version } = await cluster.client("root").cibApply(operation, "ada@n1");
  return `${version.adminEpoch}.${version.epoch}`;
}

const withoutTimes = (text: string): string =>
  text.replaceAll(/\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}/g, "TIME");
const newestEvent = async (user: Parameters<RoleCluster["client"]>[0], type: string) =>
  (await cluster.client(user).listEvents({ types: [type], limit: 1 })).events[0]!;

test("a parameter is changed twice, listed, compared and reverted", async () => {
  const [first, second] = [await setPair("web-port", "81"), await setPair("web-port", "82")];
  expect(withoutTimes((await cluster.run("observer", "cib", "history")).text)).toBe(
    `${second}  TIME  ada@n1\n  primitive web: port 81 -> 82\n` +
      `${first}  TIME  ada@n1\n  primitive web: port 8080 -> 81\n`,
  );
  const text = await cluster.run("observer", "cib", "diff", first);
  expect(text.code).toBe(1);
  expect(text.text).toMatch(/^-.* port=81\b.*\n\+.* port=82\b/m);
  const xml = await cluster.run("root", "cib", "diff", second, first, "--xml");
  expect(xml.text).toMatch(/^-.*value="82"\/>\n\+.*value="81"\/>$/m);

  const preview = await cluster.run("root", "cib", "revert", first, "--dry-run");
  expect(preview.text).toContain("would change primitive web: port 82 -> 81\n");
  expect(preview.text).toContain(`quorate cib revert ${first} --if-version ${second}\n`);
  expect((await cluster.run("root", "cib", "diff", second)).code).toBe(0);

  const reverted = await cluster.run(
    "administrator",
    "cib",
    "revert",
    first,
    "--if-version",
    second,
  );
  expect(reverted.text).toContain("primitive web: port 82 -> 81");
  expect((await cluster.run("root", "cib", "diff", first)).code).toBe(0);
});

test("a revert is refused if the configuration has changed since the preview", async () => {
  const previewed = await setPair("web-port", "83");
  const newest = await setPair("web-port", "84");
  const { text } = await cluster.run("root", "cib", "revert", "2", "--if-version", previewed);
  expect(text).toContain(`has version ${newest} now`);
  expect(text).toContain("QUORATE_CIB_STALE");
  expect((await cluster.run("root", "cib", "diff", newest)).code).toBe(0);
});

test("only administrators see secrets in the history, and nobody in events", async () => {
  const before = await setPair("web-port", "85");
  for (const id of ["db-pw", "db-licence", "web-alias"]) await setPair(id, `${PLANTED}-new`);
  const commands = [
    ["history"],
    ["history", "--output-as", "json"],
    ["diff", before],
    ["diff", before, "--xml"],
    ["revert", before, "--dry-run"],
  ];
  for (const args of commands) {
    const { text } = await cluster.run("observer", "cib", ...args);
    expect(text, args.join(" ")).toContain("licence");
    expect(text, args.join(" ")).not.toContain(PLANTED);
  }
  expect(
    await cluster.client("observer").cibVersion({ adminEpoch: 0, epoch: 2, numUpdates: 0 }),
  ).not.toContain(PLANTED);
  expect((await cluster.run("administrator", "cib", "history")).text).toContain(`${PLANTED}-new`);
  const { text: events } = await cluster.run("root", "events", "--type", "cib.changed");
  expect(events).toContain("primitive web: port 84 -> 85");
  expect(events).toContain("primitive db: licence ******** -> ********");
  expect(events + cluster.log()).not.toContain(PLANTED);
});

test("a revert obeys roles", async () => {
  const started = await setPair("web-port", "86");
  await cluster.run("operator", "resource", "disable", "web");
  expect((await cluster.run("observer", "cib", "revert", started)).text).toContain(
    "may not change",
  );
  expect(cluster.log()).toMatch(/observer1@.*QUORATE_FORBIDDEN.*CIB change not accepted/);
  expect((await cluster.run("operator", "cib", "revert", started)).code).toBe(0);
  expect((await cluster.run("root", "cib", "diff", started)).code).toBe(0);
  await setPair("db-pw", `${PLANTED}-newer`);
  expect((await cluster.run("operator", "cib", "revert", started)).text).toContain(
    "changes a secret",
  );
});

test("a role with a deny rule gets neither the history nor the values in events", async () => {
  await setPair("web-port", "87");
  expect((await cluster.run("db-team", "cib", "history")).text).toContain("may not read the whole");
  expect((await newestEvent("db-team", "cib.changed")).data).not.toHaveProperty("changes");
  expect((await newestEvent("observer", "cib.changed")).data["changes"]).toContain("86 -> 87");
});

test("an unknown version is an error that names the known ones", async () => {
  expect((await cluster.run("root", "cib", "diff", "9999")).text).toMatch(
    /no version 0.9999; it has the versions 0.\d+ to 0.\d+/,
  );
});

test("the events of `user add` name the user and the role", async () => {
  await cluster.run("root", "user", "add", "grace", "--role", "operator");
  expect((await newestEvent("root", "cluster.document-changed")).message).toContain(
    "user grace: added",
  );
  expect((await newestEvent("root", "cib.changed")).message).toContain(
    "acl_target grace: added (role=operator)",
  );
});

test("the history and the events can be read in pages", async () => {
  const client = cluster.client("observer");
  const [all, some] = [await client.cibHistory(), await client.cibHistory({ limit: 2 })];
  expect([all.hasMore, some.hasMore, some.revisions]).toEqual([
    false,
    true,
    all.revisions.slice(0, 2),
  ]);
  const types = ["cib.*"];
  const first = await client.listEvents({ types, limit: 2 });
  const rest = await client.listEvents({ types, page: first.nextPage! });
  expect(rest.nextPage).toBeNull();
  expect([...first.events, ...rest.events]).toEqual((await client.listEvents({ types })).events);
});

test("following from now skips the stored events", async () => {
  const seen: string[] = [];
  const stream = cluster.client("observer").followEvents({
    from: "now",
    live: true,
    onEvent: ({ type, data }) => {
      if (type === "cib.changed") seen.push(data["changes"]!);
    },
    onError: ({ message }) => void seen.push(message),
  });
  let port = 1_000;
  await expect
    .poll(async () => (await setPair("web-port", String((port += 1))), seen.length))
    .toBeGreaterThan(0);
  stream.close();
  expect(seen[0]).toMatch(/^primitive web: port \d+ -> 1\d{3}$/);
});
