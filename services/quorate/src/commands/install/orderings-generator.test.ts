/** Runs the systemd generator deploy/crm-tools/quorate-orderings on a tree of unit files. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const GENERATOR = join(import.meta.dirname, "../../../../../deploy/crm-tools/quorate-orderings");
const BEFORE = "[Unit]\nBefore=pacemaker.service";
const FILES = {
  "usr/lib/systemd/system/drbd@.service": `${BEFORE}\n`,
  "run/systemd/transient/libpod-1.scope.d/dep.conf": BEFORE,
  "etc/systemd/system/long.service": "[Unit]\r\nBefore = a.service pacemaker.service\r\n",
  "etc/systemd/system/split.service": "[Unit]\nBefore=a.service \\\n  pacemaker.service\n",
  "etc/systemd/system/pacemaker.service.d/site.conf": "[Unit]\nAfter=iscsid.service srv.mount\n",
  // None of these is ordered before Quorate
  "etc/systemd/system/pacemaker.service.d/late.conf": "[Unit]\nAfter=multi-user.target\n",
  "etc/systemd/system/later.service": "[Unit]\nAfter=pacemaker.service\n",
  "etc/systemd/system/comment.service": "[Unit]\n#Before=pacemaker.service\n",
  "etc/systemd/system/other.service": "[Unit]\nBefore=my-pacemaker.service\n",
  "etc/systemd/system/quorate-leave.service": BEFORE,
  "run/systemd/system/nginx.service.d/50-pacemaker.conf": BEFORE,
};

test("orders before Quorate exactly containers, and units that are ordered before Pacemaker", () => {
  const root = mkdtempSync(join(tmpdir(), "quorate-generator-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  const output = join(root, "output");
  execFileSync(GENERATOR, [output], { env: { PATH: "/usr/bin:/bin", QUORATE_UNITS_ROOT: root } });
  expect(readdirSync(output).toSorted()).toEqual([
    "docker-.scope.d",
    "drbd@.service.d",
    "iscsid.service.d",
    "libpod-.scope.d",
    "libpod-1.scope.d",
    "long.service.d",
    "split.service.d",
    "srv.mount.d",
  ]);
  expect(readFileSync(join(output, "srv.mount.d/50-before-quorate.conf"), "utf8")).toMatch(
    /^\[Unit\]\nBefore=quorate-leave\.service /,
  );
});
