/** Checks that the PVFS2 agent makes a new storage space durable. */
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { describe, test } from "vitest";
import { type AgentCase, agentComparison, canCompareAgents } from "./compare-agents.ts";

const STANDIN = join(installation.root, "deploy", "ocf", "standin");

const run = agentComparison({
  type: "PVFS2",
  boot: `
    truncate -s 8M image
    mkfs.ext4 -q image
    mkdir mnt after
    mount -o loop,commit=600 image mnt
    printf 'Alias one tcp://127.0.0.1:3334\\nStorageSpace /run/mnt/a/b\\n' >fs.conf`,
  observe: "",
});

const CASES: readonly AgentCase[] = [
  {
    name: "a new storage space survives a power cut right after the start",
    steps: [
      "start 0",
      // A copy of the image lacks everything that is only in the page cache
      "$ cp image cut; mount -o loop cut after; grep pvfs2-fs after/a/b/storage-space",
      "stop 0",
    ],
  },
  {
    name: "the server is not started on a storage space that cannot be synced",
    steps: ['$ mount --bind /bin/false "$(command -v sync)"', "start 1", "monitor 7", "stop 0"],
    says: /the new storage space cannot be written to its disk/,
  },
].map((each) => ({
  ...each,
  oursOnly: "Debian has no such agent",
  parameters: {
    fsconfig: "/run/fs.conf",
    alias: "one",
    ip: "127.0.0.1",
    daemon: join(STANDIN, "pvfs2-standin-server"),
    checkutil: join(STANDIN, "pvfs2-standin-check"),
  },
}));

describe.runIf(canCompareAgents)("PVFS2", () => {
  test.concurrent.each(CASES)("$name", run);
});
