/** Debian servers that have never had Node.js or git, unlike the other test machines. */
import { join } from "node:path";
import { selectedDebian } from "@quorate/fixtures/debian-release";
import { debianCache } from "@quorate/fixtures/minimal-debian";
import { hashOf, runImageBuilder } from "../machines/images.ts";

const PROGRAM = join(import.meta.dirname, "make-fresh-image.ts");

/** The image "dnf" also has zypper. */
export type PackageManager = "apt" | "dnf";

/** Returns the image's root directory. */
export function freshImage(manager: PackageManager): string {
  return join(debianCache(), `debian-${selectedDebian().suite}-${manager}-${hashOf(PROGRAM)}`);
}

export function makeFreshImage(manager: PackageManager): void {
  runImageBuilder(PROGRAM, { manager, place: freshImage(manager) }, `${manager}-image.lock`);
}
