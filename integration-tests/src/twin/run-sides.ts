/** Builds the machines' images, and runs each side in namespaces that disappear with it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { cleanUpAfter } from "../clean-up.ts";
import { currentGroupOfRun, makeGroupOfRun } from "../systemd/machines/control-group.ts";
import { makeImages } from "../systemd/machines/images.ts";
import { PRIVATE_NAMESPACES } from "../testbed/private-namespaces.ts";
import type { SideOptions } from "./record-side.ts";

const PROGRAM = join(import.meta.dirname, "record-side.ts");
const LIMIT_MS = 3 * 60 * 60_000;

/** Returns false if this machine cannot run the clusters. A failed side omits recordings. */
export async function runSides(sides: readonly SideOptions[]): Promise<boolean> {
  if (process.getuid?.() !== 0) return false;
  const dir = mkdtempSync(join(tmpdir(), "quorate-twin-"));
  const cleanUp = cleanUpAfter(dir);
  try {
    if (!makeGroupOfRun(basename(dir))) return false;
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
    await Promise.all(sides.map((side) => runSide(side, join(dir, side.side))));
    return true;
  } finally {
    await cleanUp();
  }
}

async function runSide(options: SideOptions, dir: string): Promise<void> {
  const group = join(currentGroupOfRun(), options.side);
  for (const path of [dir, group]) mkdirSync(path);
  const file = join(dir, "options.json");
  writeFileSync(file, JSON.stringify(options));
  const [command, ...words] = PRIVATE_NAMESPACES;
  const env = { ...process.env, QUORATE_TEST_DIR: dir, QUORATE_CONTROL_GROUP: group };
  const args = [...words, process.execPath, ...process.execArgv, PROGRAM, file];
  const limits = { timeout: LIMIT_MS, killSignal: "SIGKILL" } as const;
  await once(spawn(command, args, { stdio: "inherit", env, ...limits }), "exit");
}
