/** Tests the translation of crmsh command lines as they appear in how-tos. */
import { describe, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCrmsh } from "./run-crmsh.ts";
import { translate } from "./translate.ts";
import { wordsOf } from "./subcommand.ts";

function meaningOf(line: string): string {
  const meant = translate(line.split(" "));
  if (meant === null) return "not a crmsh command";
  if (meant.kind === "usage") return meant.problem;
  if (meant.kind === "refused") return `refused: ${meant.instead}`;
  return meant.calls.map((args) => wordsOf(args).join(" ")).join("; ");
}

test("lists the skipped steps after a failure", async () => {
  let reported = "";
  const environment = fakeCliEnvironment({ writeError: (text: string) => void (reported += text) });
  const code = await runCrmsh(
    translate(["node", "online", "a", "b"])!,
    environment,
    async () => 124,
  );
  expect([code, reported]).toEqual([124, "Not done:\n  quorate crm crm_standby -v off -N b\n"]);
});

test.each([
  "resource stop web --help",
  "node fence -h",
  "node attribute n1 set a --help",
  "node -h",
])("crm %s only prints help", async (line) => {
  let out = "";
  const environment = fakeCliEnvironment({ write: (text: string) => void (out += text) });
  const code = await runCrmsh(translate(line.split(" "))!, environment, async () => 99);
  expect([code, out]).toEqual([0, expect.stringMatching(/^(?:usage: )?crm /)]);
});

test("crm -w does not wait for a CIB file", async () => {
  const environment = fakeCliEnvironment({ env: { CIB_file: "cib.xml" } });
  const run = async (args: readonly string[]): Promise<number> =>
    args.includes("--wait") ? 124 : 0;
  expect(await runCrmsh(translate(["-w", "node", "standby"])!, environment, run)).toBe(0);
});

describe("crm", () => {
  test.each([
    ["status", "crm crm_mon -1"],
    ["status bynode inactive", "crm crm_mon -1 -n -r"],
    ["-F configure primitive a Dummy", "configure primitive a Dummy"],
    ["conf show", "configure show"],
    ["ra list ocf heartbeat", "agent list ocf:heartbeat"],
    ["ra info ocf:heartbeat:nginx", "agent describe ocf:heartbeat:nginx"],
    ["resource start web", "crm resource start web"],
    ["resource status", "crm crm_resource -L"],
    ["resource status web", "crm crm_resource -W -r web"],
    ["resource migrate web n2 PT1H", "crm crm_resource -M -r web -N n2 -u PT1H"],
    ["resource move web n2 force", "crm crm_resource -M -r web -N n2 --force"],
    ["resource unmigrate web", "crm crm_resource -U -r web"],
    ["resource cleanup web n1", "crm crm_resource -C -r web -N n1"],
    ["resource meta web set is-managed false", "crm crm_resource -r web -m -p is-managed -v false"],
    ["resource param vip show ip", "crm crm_resource -r vip -g ip"],
    ["resource failcount web set n1 0", "crm crm_failcount -D -r web -N n1"],
    [
      "resource restart web",
      "crm resource stop web; crm crm_resource --wait; crm resource start web",
    ],
    ["cluster stop --all", "cluster stop"],
    ["cluster start --all", "cluster start"],
    ["node standby", "crm crm_standby -v on"],
    ["node standby n1 reboot", "crm crm_standby -v on -N n1 -l reboot"],
    ["node online n1", "crm crm_standby -v off -N n1"],
    ["node ready n1", "crm crm_attribute -N n1 -t nodes -n maintenance -v false"],
    ["node attribute n1 set rack 4", "crm crm_attribute -N n1 -l forever -n rack -v 4"],
    ["cib new test", "crm crm_shadow -c test"],
    ["cib new test empty", "crm crm_shadow -e test"],
    ["cib commit test", "crm crm_shadow -C test --force"],
    ["-w node standby", "crm crm_standby -v on; crm crm_resource --wait"],
    ["-Fw configure delete a", "configure delete a --force; crm crm_resource --wait"],
    ["-w configure --dry-run delete a", "configure --dry-run delete a"],
    ["-w resource status", "crm crm_resource -L"],
    ["-F resource move web n2", "crm crm_resource -M -r web -N n2 --force"],
    ["resource meta web set priority -5", "crm crm_resource -r web -m -p priority -v -5"],
    ["crm_mon -1", "not a crmsh command"],
    ["cibadmin -Q", "not a crmsh command"],
  ])("%s", (line, want) => expect(meaningOf(line)).toBe(want));

  test.each([
    ["resource web stop", "crm resource takes one of status, show"],
    ["resource move", "usage: crm resource move RESOURCE [NODE] [LIFETIME] [force]"],
    ["node fence n1 n2", "usage: crm node fence NODE"],
    ["cib list", "crm cib takes one of new, reset, use, commit"],
    ["resource stop web --dry-run", "unknown option --dry-run; usage: crm resource stop"],
    ["resource stop web -f draft.xml", "unknown option -f"],
    ["resource move web n2 PT1H P2D", "usage: crm resource move"],
    ["resource failcount web delete n1 monitor", "usage: crm resource failcount"],
    ["cib commit test withstatus", "usage: crm cib commit"],
    ["cib reset test empty", "usage: crm cib reset"],
    ["cib diff test", "usage: crm cib diff"],
    ["verify scores", "usage: crm verify"],
    ["ra list", "usage: crm ra list CLASS"],
    ["status nix", "usage: crm status ["],
  ])("%s prints usage help", (line, want) => expect(meaningOf(line).startsWith(want)).toBe(true));
});
