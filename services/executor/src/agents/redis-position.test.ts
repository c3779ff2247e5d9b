/** Tests the class of a Redis that the guard has not started, with answers of Redis 7.0. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const SCRIPT = join(import.meta.dirname, "../../../../deploy/ocf/lib/redis/position.sh");
const HISTORY = "a".repeat(40);
const KEYS = "db0:keys=2,expires=0,avg_ttl=0";
const NEVER_LINKED = "master_link_down_since_seconds:-1";

function positionOf(lines: readonly string[], noted: string): string {
  const dir = mkdtempSync(join(tmpdir(), "quorate-redis-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const info = ["loading:0", "role:slave", `master_replid:${HISTORY}`, ...lines].join("\r\n");
  writeFileSync(join(dir, "client"), `#!/bin/sh\necho '${info}'\n`, { mode: 0o755 });
  writeFileSync(join(dir, "crm_attribute"), "#!/bin/sh\necho n2\n", { mode: 0o755 });
  writeFileSync(join(dir, "redis-db.primary"), `${noted} 51\n`);
  const place = { HA_RSCTMP: dir, tools: dir, client: join(dir, "client"), id: "db", node: "n1" };
  const env = { ...place, PATH: process.env["PATH"], OCF_RESKEY_config: "/dev/null" };
  const args = ["-c", '. "$0"; read_position; printf %s "$position"', SCRIPT];
  return execFileSync("bash", args, { env, encoding: "utf8" });
}

test.each([
  { name: "an empty copy without a link yet", lines: [NEVER_LINKED], offset: 0, want: "1 0" },
  { name: "old data without a link yet", lines: [NEVER_LINKED, KEYS], offset: 0, want: "1 1" },
  { name: "a demoted primary", lines: [NEVER_LINKED, KEYS], noted: HISTORY, want: "3 51" },
  { name: "a replica that was cut off", lines: ["master_link_down_since_seconds:0"], want: "3 51" },
])("$name has the position $want", ({ lines, offset = 51, noted = "b".repeat(40), want }) => {
  expect(positionOf([...lines, `slave_repl_offset:${offset}`], noted)).toBe(want);
});
