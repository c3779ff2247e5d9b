/**
 * Builds the container images for the tests. This runs before the tests enter their private
 * network, where nothing can be downloaded.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { reasonOf } from "@quorate/core";
import { cachedMinimalDebian } from "@quorate/fixtures/minimal-debian";
import { installation } from "@quorate/fixtures/installation";
import { removeGroups } from "./container-cgroups.ts";
import { findEngine, startEngine } from "./docker-daemon.ts";

/** The environment variable that enables the container tests. */
export const IMAGES_MADE = "QUORATE_CONTAINER_IMAGES";
const LIMIT_MS = 30 * 60_000;

/**
 * Builds the images. If this machine cannot build images, prints the reason and leaves the
 * container tests disabled.
 */
export async function makeContainerImages(dir: string, group: string): Promise<void> {
  const programs = await findEngine();
  if (programs === null) return;
  try {
    const debian = await cachedMinimalDebian();
    const engine = await startEngine(programs, { dir, hasNetworks: false, group });
    try {
      const script = join(installation.root, "scripts", "images.mjs");
      const words = [script, "--engine", "docker", "--only", "quorate", "--debian", debian];
      const env = {
        ...process.env,
        ...engine.env,
        PATH: `${engine.env["PATH"]}:${process.env["PATH"]}`,
      };
      const built = spawnSync(process.execPath, words, {
        env,
        stdio: ["ignore", "inherit", "inherit"],
        timeout: LIMIT_MS,
      });
      // A failed build is our bug, not a limit of the machine, so let the tests run and fail
      if (built.status !== 0) process.stderr.write("The container images cannot be built.\n");
      process.env[IMAGES_MADE] = "1";
      spawnSync("docker", ["image", "prune", "--force"], { env, timeout: LIMIT_MS });
    } finally {
      await engine.stop();
      removeGroups(group);
    }
  } catch (error) {
    process.stdout.write(
      `Skipped: containers, as their images cannot be made here: ${reasonOf(error)}\n`,
    );
  }
}
