import { type Cib, parseCib } from "@quorate/cib";
import type { StartNeed } from "@quorate/machine";
import type { NodeFacts } from "@quorate/health";
import { expect, test } from "vitest";
import { NODE_CHECK_TICK_MS, createNodeChecks } from "./node-checks.ts";

const primitive = (id: string, inner = "", type = "A"): string =>
  `<primitive id="${id}" class="ocf" provider="test" type="${type}">${inner}</primitive>`;
const set = (kind: string, id: string, name: string, value: string, rule = ""): string =>
  `<${kind}_attributes id="${id}">${rule}<nvpair id="${id}-p" name="${name}" value="${value}"/></${kind}_attributes>`;
const STARTED = `<lrm id="n1"><lrm_resources><lrm_resource id="db" class="ocf" provider="test" type="A">
  <lrm_rsc_op id="db_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"/>
  </lrm_resource></lrm_resources></lrm>`;

function cibOf(resources: string, { history = "", constraints = "" } = {}): Cib {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes><node id="n1" uname="n1"/></nodes><resources>${resources}</resources>
    <constraints>${constraints}</constraints></configuration>
    <status><node_state id="n1" uname="n1">${history}</node_state></status></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value.cib;
}

function bench(cib: Cib) {
  const state = { cib, nowMs: 0, fails: false, peers: ["n2"], targets: [] };
  const rounds: { minute: number; starts: readonly StartNeed[] }[] = [];
  const digests: (string | null)[] = [];
  const checks = createNodeChecks({
    node: "n1",
    intervalMs: 15 * 60_000,
    cib: () => state.cib,
    isWitness: () => false,
    peers: () => state.peers,
    clock: { nowMs: () => state.nowMs, wallMs: () => state.nowMs },
    onResult: (digest) => void digests.push(digest),
    check({ starts, guests = [], wallMs: atMs }) {
      state.targets = guests.map(({ targets }) => targets);
      rounds.push({ minute: atMs / 60_000, starts });
      const result = { outcome: state.fails ? "failed" : "passed", detail: `at ${atMs}`, atMs };
      const lists = {
        agents: [],
        fenceAgents: [],
        fenceSecrets: [],
        wrongTools: [],
        bootStarts: [],
        nfsServers: [],
        lustreTargets: [],
        guests: [],
        pvfs2Faults: [],
        pvfs2Names: [],
        pvfs2Layouts: [],
        devices: [],
        volumeGroups: [],
        drbd: [],
      };
      const found = starts.map(({ resource, isRunning }) =>
        isRunning ? { resource, atMs, outcome: "running", detail: "" } : { resource, ...result },
      );
      return Promise.resolve({ ...lists, problems: [], starts: found } as unknown as NodeFacts);
    },
  });
  async function run(minutes: number): Promise<void> {
    for (let minute = 0; minute < minutes; minute += 1) {
      state.nowMs += NODE_CHECK_TICK_MS;
      await checks.tick();
    }
  }
  return { checks, state, rounds, digests, run };
}

test("a healthy node checks itself once per interval, and writes nothing to the log", async () => {
  const { checks, rounds, digests, run } = bench(cibOf(primitive("db")));
  await run(50);
  await checks.facts({ isFresh: false });
  expect(rounds.map(({ minute }) => minute)).toEqual([1, 16, 31, 46]);
  expect(new Set(digests)).toEqual(new Set([null]));
});

test("a lasting fault changes the digest once, and is rechecked with growing pauses", async () => {
  const { state, rounds, digests, run } = bench(cibOf(primitive("db")));
  state.fails = true;
  await run(50);
  expect(rounds.map(({ minute }) => minute)).toEqual([1, 2, 3, 5, 9, 17, 32, 47]);
  expect([...new Set(digests)]).toEqual([expect.any(String)]);
  state.fails = false;
  await run(15);
  expect(digests.at(-1)).toBeNull();
});

test("a fault is rechecked at the next tick after an operation or a cleanup", async () => {
  const resources = primitive("db") + primitive("web");
  const { state, rounds, digests, run } = bench(cibOf(resources));
  state.fails = true;
  await run(10);
  state.cib = cibOf(resources, { history: STARTED.replace('"start"', '"stop"') });
  await run(3);
  expect(rounds.map(({ minute }) => minute)).toEqual([1, 2, 3, 5, 9, 11]);
  state.fails = false;
  state.cib = cibOf(resources);
  await run(1);
  expect(digests.at(-1)).toBeNull();
  // Without a fault, operations cause no check
  state.cib = cibOf(resources, { history: STARTED });
  await run(5);
  expect(rounds.at(-1).minute).toBe(14);
});

test("many resources take turns, a hundred at a time", async () => {
  const ids = Array.from({ length: 250 }, (_, at) => `r${at}`);
  const { checks, rounds, run } = bench(cibOf(ids.map((id) => primitive(id)).join("")));
  await run(15);
  expect(rounds.map(({ starts }) => starts.length)).toEqual([100, 100, 50]);
  expect((await checks.facts({ isFresh: false })).starts).toHaveLength(250);
  await run(30);
  expect(rounds.slice(3).map(({ starts }) => starts[0]!.resource)).toEqual(["r0", "r100"]);
});

test("a running resource is validated only once, and anew when it has left", async () => {
  const { checks, state, rounds } = bench(cibOf(primitive("db"), { history: STARTED }));
  await checks.facts({ isFresh: true });
  await checks.facts({ isFresh: true });
  expect(rounds.map(({ starts }) => starts)).toMatchObject([[{ isRunning: true }], []]);
  state.cib = cibOf(primitive("db"));
  expect((await checks.facts({ isFresh: false })).starts).toMatchObject([{ outcome: "passed" }]);
});

test("a changed parameter is checked at once, and the other resources are not", async () => {
  const { checks, state, rounds } = bench(cibOf(primitive("db") + primitive("web")));
  await checks.facts({ isFresh: false });
  state.cib = cibOf(primitive("db") + primitive("web", set("instance", "i", "password", "x")));
  await checks.facts({ isFresh: false });
  expect(rounds[1]!.starts).toMatchObject([{ resource: "web", parameters: { password: "x" } }]);
});

test("agents get the parameters of this node; exempt resources are skipped", async () => {
  const rule = `<rule id="r" score="0"><expression id="e" attribute="#uname" operation="ne" value="n1"/></rule>`;
  const resources = [
    primitive(
      "ip",
      set("instance", "a", "nic", "eth9", rule) + set("instance", "b", "nic", "eth0"),
    ),
    `<clone id="c">${set("meta", "m", "notify", "true")}${primitive("db")}</clone>`,
    primitive("exempt", set("meta", "x", "node-checks", "false")),
    primitive("unmanaged", set("meta", "u", "is-managed", "false")),
    primitive("banned"),
  ].join("");
  const constraints = '<rsc_location id="l" rsc="banned" node="n1" score="-INFINITY"/>';
  const { checks, rounds } = bench(cibOf(resources, { constraints }));
  await checks.facts({ isFresh: true });
  expect(rounds[0]!.starts).toMatchObject([
    { resource: "ip", parameters: { nic: "eth0" } },
    { resource: "db", meta: { notify: "true", clone_max: "1" } },
  ]);
});

test("prerequisites follow groups and constraints, but only backwards", async () => {
  const disk = (id: string): string =>
    primitive(id, set("instance", `${id}-i`, "directory", `/${id}/`), "Filesystem");
  const resources = `${disk("a")}<group id="g">${disk("b")}${primitive("db")}${disk("c")}</group>`;
  const constraints = '<rsc_order id="o" first="a" then="g"/>';
  const { checks, rounds } = bench(cibOf(resources, { constraints }));
  await checks.facts({ isFresh: true });
  const db = rounds[0]!.starts.find(({ resource }) => resource === "db")!;
  expect(db.prerequisites().map(({ name }) => name)).toEqual(["/b", "/a"]);
});

test("the paths of a guest that may migrate are checked again when a node joins", async () => {
  const guest = (id, migrates) =>
    `<primitive id="${id}" class="ocf" provider="quorate" type="VirtualDomain">
      <meta_attributes id="${id}-m"><nvpair id="${id}-a" name="allow-migrate" value="${migrates}"/>
      </meta_attributes></primitive>`;
  const { checks, state } = bench(cibOf(guest("alder", true) + guest("birch", false)));
  await checks.facts({ isFresh: false });
  state.peers = ["n2", "n3"];
  await checks.facts({ isFresh: false });
  expect(state.targets).toEqual([["n2", "n3"], []]);
});

test("the policy loop gets turns while the checks of a large CIB are planned", async () => {
  const resources = Array.from({ length: 500 }, (_, at) => primitive(`r${at}`));
  const { checks, rounds } = bench(cibOf(resources.join("")));
  const facts = checks.facts({ isFresh: true });
  await new Promise(setImmediate);
  expect(rounds).toHaveLength(0);
  expect((await facts).starts).toHaveLength(100);
});
