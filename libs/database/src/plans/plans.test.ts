import { describe, expect, test } from "vitest";
import { debianServer } from "../layout.ts";
import { filesToProvide } from "./adoption.ts";
import { planCreate } from "./plan-create.ts";
import {
  planAddNode,
  planRecopy,
  planRemoveNode,
  planRestart,
  planRestore,
} from "./plan-upkeep.ts";

const NODES = ["n1", "n2", "n3"];
const SHOP = debianServer("15/shop", 5432);
const MAIN = debianServer("15/main", 5432);
const DEFAULT = {
  name: "15/main",
  port: 5432,
  owner: "postgres",
  dataDirectory: MAIN.dataDirectory,
  isRunning: true,
  startMode: "auto",
  isEmpty: true,
};
const INSTALLED = { version: "15", libraries: ["plpgsql.so"], collation: "glibc 2.36" };
const PLACE = {
  data: null,
  system: null,
  config: null,
  includesConfD: true,
  hasUnfinishedCopy: false,
  layoutFault: null,
  freeBytes: 2 ** 30,
  disk: "/",
  recordedDisk: null,
  missingFiles: [],
};

function surveyed(node, { machine = {}, place = {} } = {}) {
  const networks = [{ address: `10.0.0.${node.slice(1)}`, prefix: 24 }];
  const usual = {
    architecture: "x86_64",
    installations: [INSTALLED],
    clusters: [DEFAULT],
    networks,
  };
  const more = { locales: ["C.utf8"], listeningPorts: [5432], answering: [] };
  return { node, machine: { ...usual, ...more, ...machine }, place: { ...PLACE, ...place } };
}

function create(second = {}, request = {}) {
  return planCreate({
    id: "id",
    name: "shop",
    server: SHOP,
    address: "10.0.0.100",
    prefix: 24,
    readAddress: null,
    isSynchronous: true,
    rewinds: true,
    source: "n1",
    origin: { kind: "new", locale: "C.UTF-8", verifier: "" },
    nodes: NODES.map((node) => surveyed(node, node === "n2" ? second : {})),
    ...request,
  });
}

function adopt(changed = {}, { startMode = "auto", complaint = null, ...more } = {}) {
  const values = {
    data_checksums: "off",
    hba_file: `${MAIN.configDirectory}/pg_hba.conf`,
    listen_addresses: "localhost, 10.0.0.1",
    max_wal_senders: "10",
    unix_socket_directories: "/var/run/postgresql",
    wal_keep_size: "4096",
  };
  const usual = Object.entries(values).map(([name, value]) => [name, { value, file: "" }]);
  const settings = { ...Object.fromEntries(usual), ...changed };
  const survey = { system: "1", bytes: 1, settings, locales: [], foreignFiles: [], ...more };
  const place = { data: ["PG_VERSION"], config: ["postgresql.conf"] };
  const cluster = { ...DEFAULT, isEmpty: false, startMode };
  const nodes = NODES.map((node) =>
    surveyed(node, { place, machine: node === "n1" ? { clusters: [cluster] } : {} }),
  );
  return create(
    {},
    { server: MAIN, origin: { kind: "adopted", cluster, survey, complaint }, nodes },
  );
}

const reasonsOf = (plan) => plan.reasons?.join("\n") ?? "none";
const stepsOf = ({ work }) =>
  work.steps
    .map(({ node, action, stopsCopy }) => `${node}:${action}${stopsCopy ? "!" : ""}`)
    .join(" ");

test("a new node must have only the named files that the run does not bring", () => {
  const own = ["postgresql.conf", "conf.d/quorate-node.conf", "server.key", "more/x.conf"];
  const namedFiles = [...own.map((name) => `${SHOP.configDirectory}/${name}`), "/etc/ssl/x.pem"];
  expect(filesToProvide(SHOP, { namedFiles })).toEqual(namedFiles.slice(-2));
});

describe("create", () => {
  test.each([
    [{ machine: { installations: [] } }, "n2 lacks PostgreSQL 15"],
    [{ machine: { architecture: "aarch64" } }, "architectures differ"],
    [
      { machine: { installations: [{ ...INSTALLED, collation: "glibc 2.41" }] } },
      "collations differ",
    ],
    [
      { machine: { installations: [{ ...INSTALLED, libraries: [] }] } },
      "n2 lacks the libraries plpgsql.so",
    ],
    [{ machine: { locales: [] } }, "n2 lacks the locale C.UTF-8"],
    [{ machine: { answering: ["10.0.0.100"] } }, "already has the address"],
    [{ machine: { networks: [] } }, "n2 has no address in the network"],
    [{ machine: { clusters: [{ ...DEFAULT, isEmpty: false }] } }, "has port 5432, and is in use"],
    [{ machine: { clusters: [] } }, "another program listens"],
    [{ place: { data: ["PG_VERSION"] } }, `n2 already has ${SHOP.dataDirectory}`],
    [{ place: { config: ["postgresql.conf"] } }, `n2 already has ${SHOP.configDirectory}`],
    [{ place: { hasUnfinishedCopy: true } }, "unfinished copy"],
    [{ place: { freeBytes: 1_000_000 } }, "has 1 MB free"],
    [{ place: { missingFiles: ["/etc/key"] } }, "n2 lacks /etc/key"],
  ])("refuses %j", (second, reason) => expect(reasonsOf(create(second))).toContain(reason));

  test("two nodes need --asynchronous", () => {
    const nodes = [surveyed("n1"), surveyed("n2")];
    expect(reasonsOf(create({}, { nodes }))).toContain("--asynchronous");
    expect(create({}, { nodes, isSynchronous: false }).notes.join()).toContain("can lose");
  });

  test("an adoption keeps larger limits, adds hints for a rewind, and spares the source", () => {
    const job = JSON.parse(adopt().work.job);
    expect(job.settings).toMatchObject({ wal_log_hints: "on" });
    expect(job.settings).not.toHaveProperty("wal_keep_size");
    expect(Object.keys(job.displaced)).toEqual(["n2", "n3"]);
    expect(adopt().notes[0]).toContain("restarts once");
    expect(adopt({ listen_addresses: { value: "localhost", file: "" } }).notes[0]).toContain(
      "twice",
    );
  });

  test.each([
    [{}, { isInRecovery: true }, "is a standby"],
    [{ wal_level: { value: "minimal", file: "" } }, {}, "needs wal_level"],
    [
      { synchronous_standby_names: { value: "*", file: "" } },
      {},
      "already has synchronous standbys",
    ],
    [
      { primary_conninfo: { value: "", file: "/d/postgresql.auto.conf" } },
      {},
      "RESET primary_conninfo",
    ],
    [{}, { foreignFiles: ["/x.conf"] }, "regular files of postgres: /x.conf"],
    [{ synchronous_standby_names: { value: "", file: "/z.conf" } }, {}, "from /z.conf"],
    [{}, { hasUnloggedRows: true }, "has rows in unlogged tables"],
    [{}, { startMode: "disabled" }, "could not be restarted"],
    [{}, { complaint: "syntax error" }, "would not restart with its present files: syntax error"],
  ])("an adoption refuses %j %j", (settings, more, reason) => {
    expect(reasonsOf(adopt(settings, more))).toContain(reason);
  });
});

describe("a database whose primary is on n2", () => {
  const managed = { server: SHOP, nodes: NODES, address: "10.0.0.100" };
  const record = { acks: "1", system: "1" };
  const database = { name: "shop", clone: "shop-ha", server: SHOP, record, managed };
  const situation = (roles = { n1: "standby", n2: "primary", n3: "standby" }) => ({
    id: "id",
    database,
    nodes: NODES,
    copies: Object.entries(roles).map(([node, role]) => ({ node, role })),
  });
  const withoutN3 = situation({ n1: "standby", n2: "primary" });
  const place = { ...PLACE, data: ["PG_VERSION"], system: "1", recordedDisk: "/" };
  const recopy = (request, given = situation()) =>
    planRecopy(given, { node: "n1", place, current: ["n1", "n3"], isNewDisk: false, ...request });

  const remove = (node, given = situation()) =>
    planRemoveNode(given, managed, { node, current: ["n1"] });

  test("restart takes the primary last, and needs all copies", () => {
    expect(stepsOf(planRestart(situation(), [])).match(/n\d:stop!/g)).toEqual([
      "n1:stop!",
      "n3:stop!",
      "n2:stop!",
    ]);
    expect(reasonsOf(planRestart(withoutN3, []))).toContain("the copy on n3 is not running");
  });

  test("recopy spares the primary, the last current standby, and an unmounted disk", () => {
    expect(reasonsOf(recopy({ node: "n2" }))).toContain("has the primary");
    expect(reasonsOf(recopy({ current: ["n1"] }))).toContain("commits need the standby on n1");
    const unmounted = { ...place, recordedDisk: "/srv (UUID 1)" };
    expect(reasonsOf(recopy({ place: unmounted }))).toContain("Mount that disk");
    expect(recopy({ place: unmounted, isNewDisk: true }).kind).toBe("work");
    expect(recopy({}).work.needs).toEqual(["n1", "n2", "n3"]);
    expect(recopy({ current: [] }, withoutN3).work.needs).toEqual(["n1", "n2"]);
  });

  test("restore takes only a stopped backup of this database", () => {
    const restore = (changes, given = situation({ n1: "stopped", n2: "primary" })) =>
      planRestore(given, {
        node: "n1",
        others: [{ node: "n2", place }],
        place: { ...place, data: ["recovery.signal"], ...changes },
      });
    expect(stepsOf(restore({}))).toBe(
      "n1:stop-all n1:recover n1:record n1:start n2:check n2:recopy! n2:await-current n2:await-score",
    );
    expect(restore({}).work.steps.map((one) => one.resumeFrom)).toEqual([0, 0, 2, 3, 4, 4, 6, 6]);
    expect(reasonsOf(restore({ data: ["PG_VERSION"] }))).toContain("no recovery.signal");
    expect(reasonsOf(restore({ system: "2" }))).toContain("another database");
    expect(reasonsOf(restore({}, situation()))).toContain("is running");
  });

  test.each([
    [null, "n2 is not in service"],
    [{ ...place, data: null }, "add-node shop n2"],
    [{ ...place, recordedDisk: "/srv (UUID 1)" }, "Mount that disk"],
  ])("restore does not wait for a node that cannot take a copy: %j", (unfit, note) => {
    const stopped = situation({ n1: "stopped", n2: "stopped", n3: "stopped" });
    const others = [
      { node: "n2", place: unfit },
      { node: "n3", place },
    ];
    const backup = { ...place, data: ["recovery.signal"] };
    const plan = planRestore(stopped, { node: "n1", place: backup, others });
    expect(stepsOf(plan)).toMatch(/n1:start n3:check n3:recopy! n3:await-current n3:await-score$/);
    expect(plan.work.needs).toEqual(["n1", "n3"]);
    expect(plan.notes).toEqual([expect.stringContaining(note)]);
  });

  test("a node that returns with its earlier copy still gives up its default server", () => {
    const request = { target: surveyed("n4", { place }), primary: surveyed("n2"), locales: [] };
    const { job } = planAddNode(situation(), managed, { ...request, bytes: 1 }).work;
    expect(JSON.parse(job).displaced).toEqual({ n4: DEFAULT });
  });

  test("restore refuses an archive that lacks WAL", () => {
    const restored = { ...place, data: ["recovery.signal"] };
    const request = { node: "n1", place: restored, others: [], unarchivedOn: ["n2"] };
    expect(reasonsOf(planRestore(situation({ n1: "stopped" }), request))).toContain("WAL of n2");
  });

  test("a new node is named to all servers before it may run", () => {
    const request = { target: surveyed("n4"), primary: surveyed("n2"), locales: [], bytes: 1 };
    expect(stepsOf(planAddNode(situation(), managed, request))).toBe(
      "n4:copy! n4:list n1:reload n3:reload n2:reload n4:admit! n4:await-current n4:await-score",
    );
    const target = surveyed("n3", { place });
    expect(reasonsOf(planAddNode(situation(), managed, { ...request, target }))).toContain(
      "recopy",
    );
  });

  test("an offline node can be removed, but not the primary's", () => {
    expect(remove("n3", withoutN3).work.needs).toEqual(["n1", "n2"]);
    expect(reasonsOf(remove("n2"))).toContain("has the primary");
  });

  test("remove-node spares the last current standby, and needs a primary", () => {
    expect(reasonsOf(remove("n1", withoutN3))).toContain("commits need the standby on n1");
    expect(reasonsOf(remove("n2", situation({ n1: "standby" })))).toContain("has no primary");
  });

  test("remove-node takes a node that only the record still names", () => {
    const named = { ...database, record: { ...record, standbys: "n1,n3,n4" } };
    expect(remove("n4", { ...situation(), database: named }).kind).toBe("work");
  });
});
