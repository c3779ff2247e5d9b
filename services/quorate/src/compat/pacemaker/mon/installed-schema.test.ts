import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCrm } from "../run-crm.ts";

const CIB = join(import.meta.dirname, "../../../../testdata/cib-with-failures.xml");

test.each([
  { installed: "no Pacemaker", attribute: null, isShown: true },
  { installed: "Pacemaker 3.0.0", attribute: "stonith-enabled", isShown: false },
  { installed: "Pacemaker 3.0.2", attribute: "fencing-enabled", isShown: true },
])("fencing-* attributes beside $installed: $isShown", async ({ attribute, isShown }) => {
  const schemas = mkdtempSync(join(tmpdir(), "quorate-schemas-"));
  onTestFinished(() => rmSync(schemas, { recursive: true }));
  if (attribute !== null) {
    mkdirSync(join(schemas, "api"));
    writeFileSync(join(schemas, "api/api-result.rng"), "<grammar/>");
    writeFileSync(join(schemas, "api/crm_mon-2.40.rng"), `<attribute name="${attribute}"/>`);
  }
  let out = "";
  const env = { CIB_file: CIB, PCMK_schema_directory: schemas };
  const environment = fakeCliEnvironment({ env, write: (text) => void (out += text) });
  expect(await runCrm(["crm_mon", "--output-as=xml"], environment, { version: "1" })).toBe(0);
  expect(out).toContain("stonith-enabled=");
  expect(/fencing-enabled="\w+" fencing-timeout-ms="\d+"/.test(out)).toBe(isShown);
});
