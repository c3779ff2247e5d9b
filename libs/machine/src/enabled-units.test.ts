import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { enabledUnits } from "./enabled-units.ts";

const WANTS = "systemd/system/multi-user.target.wants";

test.each([
  { agent: "ocf:nginx", links: [`${WANTS}/nginx.service`], want: ["nginx.service"] },
  { agent: "ocf:apache", links: [`${WANTS}/apache2.service`], want: ["apache2.service"] },
  { agent: "ocf:nginx", links: [`${WANTS}/ssh.service`], want: [] },
  { agent: "ocf:Dummy", links: [`${WANTS}/Dummy.service`], want: [] },
  { agent: "systemd:app", links: [`${WANTS}/app.service`], want: ["app.service"] },
  { agent: "systemd:app@1.service", links: [`${WANTS}/app@1.service`], want: ["app@1.service"] },
  { agent: "systemd:srv.mount", links: [`${WANTS}/srv.mount`], want: ["srv.mount"] },
  {
    agent: "ocf:mysql",
    links: ["systemd/system/sockets.target.wants/mariadb.socket"],
    want: ["mariadb.socket"],
  },
  { agent: "lsb:old", links: ["rc3.d/S01old"], want: ["old.service"] },
  { agent: "lsb:old", links: ["rc3.d/K01old"], want: [] },
  { agent: "systemd:app", links: [`${WANTS}/app.service`, "systemd/system/app.service"], want: [] },
  { agent: "systemd:app", links: [], want: [] },
])("$agent with the links $links", async ({ agent, links, want }) => {
  const etc = mkdtempSync(join(tmpdir(), "quorate-units-"));
  onTestFinished(() => rmSync(etc, { recursive: true }));
  for (const link of links) {
    mkdirSync(dirname(join(etc, link)), { recursive: true });
    // A link to /dev/null directly in systemd/system masks the unit
    symlinkSync("/dev/null", join(etc, link));
  }
  const [standard = "", type = ""] = agent.split(":");
  expect(await enabledUnits({ standard, type }, etc)).toEqual(want);
});
