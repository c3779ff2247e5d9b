/** Builds the machines' images, and runs each side in namespaces that disappear with it. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeImages } from "../systemd/machines/images.ts";
import { spawnPrivately, withPrivateRun } from "../testbed/private-process.ts";
import type { SideOptions } from "./record-side.ts";

const PROGRAM = join(import.meta.dirname, "record-side.ts");
const LIMIT_MS = 3 * 60 * 60_000;

/** Returns false if this machine cannot run the clusters. A failed side omits recordings. */
export async function runSides(sides: readonly SideOptions[]): Promise<boolean> {
  if (process.getuid?.() !== 0) return false;
  return withPrivateRun("twin", async ({ dir, hasControlGroup }) => {
    if (!hasControlGroup) return false;
    process.env["QUORATE_TEST_DEBIAN"] = "13";
    makeImages({
      dir: join(dir, "images"),
      withNpmPackage: true,
      withPacemaker: true,
      withAnsible: false,
      withServers: false,
      withDebianPackage: false,
      withFaketime: false,
    });
    await Promise.all(sides.map((side) => runSide(side, dir)));
    return true;
  });
}

async function runSide(options: SideOptions, dir: string): Promise<void> {
  const file = join(dir, `${options.side}.json`);
  writeFileSync(file, JSON.stringify(options));
  const limits = { timeout: LIMIT_MS, killSignal: "SIGKILL" } as const;
  await once(spawnPrivately([PROGRAM, file], { stdio: "inherit", ...limits }).child, "exit");
}
