/** Runs every command that talks to a cluster from another machine, over the control port. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createCli } from "@quorate/cli";
import { Command } from "commander";
import { afterAll, beforeAll, expect, test } from "vitest";
import { addCommands } from "../../services/quorate/src/commands/all-commands.ts";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { installScriptedAgent } from "./testbed/scripted-agent.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";
import { type Workstation, logInAs } from "./testbed/workstation.ts";

/** These commands work on files, disks or services of the machine on which they run. */
const LOCAL =
  /^(?:config |console (?:en|dis)able|context |init|join|login|install|upgrade$|upgrade restart|import|takeover|pvfs2 |sbd |demo|completion|__complete)/;

const TAG = (id: string): string => `<tag id="t"><obj_ref id="${id}"/></tag>`;
/**
 * The command lines, in order. `HOME` stands for the user's home directory, and `DECISION` for the
 * id of a decision. A pattern is an error with which the cluster refuses the request.
 */
const LINES: readonly (string | readonly string[] | { line: string; refusal: RegExp })[] = [
  "status -1",
  "check",
  "health",
  "health accept standby node2 --for 1h",
  "health revoke standby",
  "node list",
  "resource list",
  "events",
  "budget",
  "readiness",
  "simulate",
  "why server0",
  "agent list ocf:test",
  "agent describe Scripted",
  "resource create a Scripted",
  "resource create b Scripted",
  "resource create c Scripted",
  "resource create d Scripted",
  "resource create e Scripted",
  "wait resource a",
  "resource update a config=/b",
  "resource set-meta a priority 1",
  "resource unmanage a",
  "resource manage a",
  "resource disable a",
  "resource enable a",
  "wait healthy",
  "resource move a node2",
  "resource clear a",
  "resource cleanup a",
  "resource log a",
  "resource rebalance --dry-run",
  "resource ban a node3",
  "resource clear a",
  "resource restart a",
  "resource op add a monitor interval=77s",
  "resource op update a-monitor-77s timeout=1min",
  "resource op list a",
  "resource op delete a-monitor-77s",
  "resource group add g a b",
  "resource group remove g b",
  "group add g b",
  "group remove g b",
  "resource clone c",
  "clone d",
  "resource promotable e",
  "constraint location b prefers node1=5",
  "constraint order g then b",
  "constraint colocation add b with g",
  "constraint update location-b-node1-5 score=6",
  "constraint list",
  "constraint delete location-b-node1-5",
  "resource delete e-clone e",
  "property set batch-limit=20",
  "property list",
  "configure show",
  { line: "apply HOME/site.crm", refusal: /--prune/ },
  "pcs resource status",
  "crm crm_mon -1",
  "cib query",
  "cib verify --live",
  ["cib", "create", "--section", "tags", "--xml-text", TAG("a")],
  ["cib", "replace", "--section", "tags", "--xml-text", TAG("b")],
  ["cib", "modify", "--section", "tags", "--xml-text", TAG("a")],
  ["cib", "delete", "--section", "tags", "--xml-text", '<tag id="t"/>'],
  "cib history",
  "cib diff VERSION",
  "cib revert VERSION",
  "backup HOME/backup.xml",
  "restore HOME/backup.xml",
  "history list",
  "history show DECISION",
  "history replay DECISION",
  "history diff DECISION",
  "node standby node2",
  "node online node2",
  "node maintenance node2",
  "node maintenance node2 --off",
  "node expect-pause node2 --for 1s",
  "wait node node2",
  { line: "wait reboot node2 --timeout 2s", refusal: /node2 has not rebooted yet/ },
  "cluster stop",
  "cluster start",
  "wait healthy",
  { line: "rolling reboot --dry-run", refusal: /node1 cannot be rebooted: .* not run systemd/ },
  "rolling status",
  "drill start --dry-run",
  "drill status",
  "drill results",
  {
    line: "drill clear node2",
    refusal: /no plug of node2 is quarantined\s+`quorate drill results`/,
  },
  ...["rolling", "drill"].flatMap((kind) =>
    ["pause", "resume", "abort"].map((verb) => ({
      line: `${kind} ${verb}`,
      refusal: /no run is in progress/,
    })),
  ),
  // `crash-reports enable` would configure netconsole in the kernel that runs the tests
  "crash-reports status",
  "crash-reports disable",
  "fence list",
  "fence plan",
  "fence rehearse",
  "fence history",
  "preflight",
  "user add grace --role observer",
  "user list",
  "user whoami",
  "user remove grace",
  "alarm --message test",
  "notify list",
  "notify test hook",
  "notify add HOME/recipient.yaml",
  "notify remove extra",
  "notify deadletters",
  "notify retry --all",
  "notify silence hook --for 1min --reason test",
  "network show",
  "network add-link extra node1=10.99.0.1 node2=10.99.0.2 node3=10.99.0.3",
  "network set node1 10.99.0.4 --link extra",
  "network remove-link extra",
  "token list",
  "token revoke --all",
  "upgrade finish",
  "report HOME/report.tar.gz",
  "wait healthy",
  "node stop node2",
  "node start node2",
  "wait node node2",
  { line: "console login", refusal: /no reachable node has a console/ },
  "console logout",
  { line: "node add node9", refusal: /found no policy-engine with an empty store on node9/ },
  { line: "node remove node9", refusal: /node9 does not belong to the cluster/ },
  { line: "node replace node2", refusal: /node2 is responding with its known store/ },
  {
    line: "fence confirm node2 --yes-i-have-checked-that-it-is-off",
    refusal: /node2 is a member|heard|reachable|heartbeat/,
  },
  { line: `fence accept-key none SHA256:${"A".repeat(43)}`, refusal: /no fence device none/ },
  { line: "resource confirm-stopped none --node node2", refusal: /no resource none/ },
  { line: "resource accept-loss none --node node2", refusal: /no replicated database none/ },
  { line: "resource accept-disk none", refusal: /no resource none/ },
  "fence node node3",
  "wait healthy",
  "fence node3",
  "fence create spare apc-pdu-snmp ip=127.0.0.1 community=private pcmk_host_list=none",
  // These need the cluster key or the node's own store, and are refused by design
  // (docs/security.md)
  ...["token create", "keys rotate", "recover"].map((line) => ({ line, refusal: /run this on/ })),
];

const SECRET = "webhook-secret-of-the-tests";
let cluster: TestCluster;
let webhook: WebhookSink;
let admin: Workstation;

beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: 3,
    groups: 1,
    sinks: async ({ hostAddress, dir }) => {
      webhook = await startWebhookSink({ address: hostAddress, secret: SECRET });
      const secretFile = join(dir, "webhook.secret");
      writeFileSync(secretFile, SECRET, { mode: 0o600 });
      return [{ name: "hook", kind: "webhook", url: webhook.url, secretFile }];
    },
  });
  installScriptedAgent(cluster.layout.dir);
  admin = await logInAs(cluster, "ada", "administrator");
  const recipient = { name: "extra", kind: "webhook", url: webhook.url };
  writeFileSync(join(admin.home, "recipient.yaml"), JSON.stringify(recipient));
  writeFileSync(join(admin.home, "site.crm"), "primitive applied ocf:test:Scripted\n");
});
afterAll(async () => {
  await cluster?.close();
  await webhook?.close();
});

function wordsOf(entry: (typeof LINES)[number]): readonly string[] {
  if (typeof entry === "string") return entry.split(" ");
  return "line" in entry ? entry.line.split(" ") : entry;
}

function commandsOf(command: Command, path = ""): string[] {
  const own = command.commands.length === 0 || command.registeredArguments.length > 0 ? [path] : [];
  return [
    ...own,
    ...command.commands.flatMap((one) => commandsOf(one, `${path} ${one.name()}`.trim())),
  ];
}

test("every command is either tried or local", () => {
  const program = new Command("quorate");
  addCommands(
    program,
    createCli(fakeCliEnvironment(), () => undefined),
  );
  const tried = LINES.map((entry) => `${wordsOf(entry).join(" ")} `);
  const untried = commandsOf(program).filter(
    (path) => !tried.some((line) => line.startsWith(`${path} `)),
  );
  expect(untried.filter((path) => !LOCAL.test(path))).toEqual(["crash-reports enable"]);
});

test("each command works from another machine", { timeout: 10 * STEP_TIMEOUT_MS }, async () => {
  const dc = (await cluster.status()).dc!;
  for (const entry of LINES) {
    const { current } = await cluster.client(dc).cibHistory({ limit: 1 });
    const { decisions } = await cluster.client(dc).listDecisions({ limit: 1 });
    const words = wordsOf(entry).map((word) =>
      word
        .replace("HOME", admin.home)
        .replace("VERSION", String(current.epoch))
        .replace("DECISION", String(decisions[0]?.id)),
    );
    const { code, text } = await admin.run(...words);
    if (typeof entry === "object" && "refusal" in entry)
      expect.soft(text, entry.line).toMatch(entry.refusal);
    else expect.soft(code, `${words.join(" ")}\n${text}`).toBe(0);
  }
});
