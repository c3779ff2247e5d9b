/** The disk images of both clusters and of their client. */
import { join } from "node:path";
import { hashOf, images, makeImages, runImageBuilder } from "../../systemd/machines/images.ts";
import { LAYER } from "../../systemd/machines/overlay.ts";
import { cacheOf, packageOf } from "../packages.ts";

const PROGRAM = join(import.meta.dirname, "make-patroni-image.ts");

/**
 * Builds the missing images, with the package of a commit or else of this checkout. Returns the
 * environment that gives their paths to a child process.
 */
export function buildImages(runDir: string, commit?: string): NodeJS.ProcessEnv {
  makeImages({
    dir: join(runDir, `images-${commit ?? "checkout"}`),
    withNpmPackage: true,
    ...(commit !== undefined && {
      tarball: packageOf(commit, runDir),
      installCache: cacheOf(commit),
    }),
    withServers: true,
    withPacemaker: false,
    withAnsible: false,
    withDebianPackage: false,
    withFaketime: false,
  });
  runImageBuilder(PROGRAM, patroniImage(), "patroni-image.lock");
  return { ...process.env };
}

/** Returns the layers of a Debian with Patroni, etcd and psycopg2, topmost first. */
export function patroniLayers(): readonly [string, string] {
  const { base, image } = patroniImage();
  return [join(image, LAYER), base];
}

function patroniImage(): { readonly base: string; readonly image: string } {
  const base = images()!.debian;
  return { base, image: `${base}-patroni-${hashOf(PROGRAM)}` };
}
