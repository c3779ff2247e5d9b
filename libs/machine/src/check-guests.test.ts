/** The real agent reads each host's file, and the real rules judge them. virsh is a fake. */
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { guestFindings } from "@quorate/health";
import { runProcess } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import { guestFacts } from "./check-guests.ts";
import { createInspector } from "./read-only-command-runner.ts";

const UEFI = "<os><nvram>ROOT/vars.fd</nvram></os>$&";
const NODES = ["n1", "n2", "n3"];
const XML = `<domain><name>alder</name><memory unit='MiB'>32</memory>
  <devices><disk><source dev='/dev/a'/></disk></devices></domain>`;

async function hostFacts(
  node,
  { xml = XML, autostart = false, refusedBy = "none", mounts = false, answer = "" },
) {
  const root = mkdtempSync(join(tmpdir(), "quorate-guests-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [config, links] = [join(root, "vm.xml"), join(root, "etc/libvirt/qemu/autostart")];
  mkdirSync(links, { recursive: true });
  if (xml !== null) writeFileSync(config, xml.replace("ROOT", root));
  if (autostart) writeFileSync(join(links, "alder.xml"), "");
  const engine = createServer((socket) =>
    socket.once("data", () => socket.end(`${`ok ${answer}`.trim()}\n`)),
  );
  onTestFinished(() => void engine.close());
  await once(engine.listen(join(root, "attributes.sock")), "listening");
  const virsh = `[ $2 != qemu+ssh://${refusedBy}/system ] || { echo error: denied >&2; exit 1; }`;
  const run = (call) =>
    runProcess(
      call.command === "virsh"
        ? { ...call, command: "sh", args: ["-c", virsh, ...call.args] }
        : { ...call, env: { ...call.env, QUORATE_GUESTS_ROOT: root } },
    );
  const need = {
    resource: "vm",
    parameters: { config, migration_transport: "ssh" },
    targets: [...NODES.filter((other) => other !== node), "lost"],
    prerequisites: () => (mounts ? [{ kind: "directory", name: root }] : []),
  };
  const places = {
    host: { node, ocfRoot: root, stateDirectory: join(root, "agents") },
    resourceAgents: [join(import.meta.dirname, "../../../deploy/ocf")],
    environmentFile: join(root, "environment"),
  };
  return { node, guests: await guestFacts(createInspector(run, 60_000), [need], places) };
}

/** Only n1 differs from a healthy host. */
async function findings(provider, ofFirst) {
  const hosts = await Promise.all(
    NODES.map((node) => hostFacts(node, node === "n1" ? ofFirst : {})),
  );
  return guestFindings([{ resource: "vm", name: `ocf:${provider}:VirtualDomain` }], hosts);
}

test.each([
  ["another notation", { xml: XML.replace(" unit='MiB'>32", "><!-- KiB -->32768") }, []],
  [
    "another disk",
    { xml: XML.replace("/dev/a", "/dev/b") },
    ["The XML file of vm on n1 differs from that on n2 and n3 in its disks"],
  ],
  ["a refused login", { refusedBy: "n2" }, ["Guests cannot migrate to n2 from n1: denied"]],
  ["a target that is down", { refusedBy: "lost" }, []],
  ["autostart, which the hook refuses", { autostart: true }, []],
  ["an older TPM", { answer: "tpm older" }, ["vm cannot fail over to n1: older"]],
  [
    "no NVRAM file",
    { xml: XML.replace("<name>", UEFI), answer: "since 1" },
    [expect.stringMatching(/^vm cannot fail over to n1: its UEFI variables .*vars.fd/)],
  ],
  ["no NVRAM file before the first start", { xml: XML.replace("<name>", UEFI) }, []],
  [
    "an NVRAM file on a disk of the cluster",
    { xml: XML.replace("<name>", UEFI), answer: "since 1", mounts: true },
    [],
  ],
])("a host with %s", async (_, host, summaries) => {
  expect((await findings("quorate", host)).map(({ summary }) => summary)).toEqual(summaries);
});

test.each([
  [{ autostart: true }, ["guest-autostart"]],
  [{ xml: null }, ["guest-file"]],
  [{ xml: "<domain>" }, ["guest-file"]],
  [{ xml: null, mounts: true }, []],
])("Debian's agent has a condition for each danger: %o", async (host, kinds) => {
  const always = ["guest-unguarded", "guest-needs-libvirt", "guest-pause-unseen"];
  expect((await findings("heartbeat", host)).map(({ kind }) => kind)).toEqual([
    ...kinds,
    ...always,
  ]);
});

test("host-passthrough needs equal processors", async () => {
  const host = await hostFacts("n1", {
    xml: XML.replace("<name>", "<cpu mode='host-passthrough'/>$&"),
  });
  const other = { node: "n2", guests: [{ ...host.guests[0], processor: "another" }] };
  const found = guestFindings([{ resource: "vm" }], [host, other]);
  // Only x86 names its model in /proc/cpuinfo
  if (process.arch === "x64") expect(found).toMatchObject([{ kind: "guest-cpu" }]);
});
