/** The notes that agents leave on disk become conditions, also after an upgrade. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { agentNoteFindings, finding } from "@quorate/health";
import { readAgentNotes } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";

function findingsOf(files: Readonly<Record<string, string>>) {
  const run = mkdtempSync(join(tmpdir(), "quorate-notes-"));
  onTestFinished(() => rmSync(run, { recursive: true }));
  const directory = join(run, "agents/storage-notes");
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return agentNoteFindings("n1", readAgentNotes(run));
}

test("the notes of the agents of release 0.8.0 are read", () => {
  const files = {
    data: "space /srv/my data\n",
    "mail:1": "inodes /var/mail\n",
    server: "lmdb /pvfs2/meta\nmisplaced /pvfs2/data\n",
    vm1: "guest-paused I/O error\n",
    vm2: `guest-definition /etc/vm2.xml cannot be read: its disk hangs
guest-libvirt libvirt has not answered \`virsh domstate\` within 5 s
`,
  };
  const node = "n1";
  expect(findingsOf(files)).toEqual([
    finding("storage/space", { node, resource: "data", path: "/srv/my data" }),
    finding("storage/inodes", { node, resource: "mail", path: "/var/mail" }),
    finding("pvfs2-lmdb", { node, resource: "server", path: "/pvfs2/meta" }),
    finding("pvfs2-misplaced", { node, resource: "server", path: "/pvfs2/data" }),
    finding("guest/paused", { node, resource: "vm1", cause: "I/O error" }),
    finding("guest/definition", {
      node,
      resource: "vm2",
      cause: "/etc/vm2.xml cannot be read: its disk hangs",
    }),
    finding("guest/libvirt", {
      node,
      resource: "vm2",
      cause: "libvirt has not answered `virsh domstate` within 5 s",
    }),
  ]);
});

test("a disk that hangs is a condition of its own", () => {
  const place = { node: "n1", resource: "data", path: "/srv" };
  expect(findingsOf({ data: "space /srv\nstalled /srv\n" })).toEqual([
    finding("storage/space", place),
    finding("storage/stalled", place),
  ]);
});

test("a line of an unknown kind is ignored", () => {
  expect(findingsOf({ vm: "error: no connection\nguest-paused user\n" })).toEqual([
    finding("guest/paused", { node: "n1", resource: "vm", cause: "user" }),
  ]);
});
