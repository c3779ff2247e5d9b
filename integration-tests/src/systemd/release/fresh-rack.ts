/** Machines without Quorate, and a web server with the tests' release. */
import { afterAll, beforeAll } from "vitest";
import { RELEASE_URL, testRelease } from "../../release/test-release.ts";
import { type WebServer, serveFolder } from "../../release/web-server.ts";
import { STEP_MS } from "../docs-page-runner.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { type PduRack, startPduRack } from "../pdu-rack.ts";
import { freshImage } from "./fresh-image.ts";

export const HAS_FRESH_RACK: boolean = HAS_MACHINES && testRelease() !== null;

/** Registers the hooks that start and close the rack. The result returns it to the tests. */
export function useFreshRack(machines: number): () => PduRack {
  let rack: PduRack;
  let server: WebServer;
  beforeAll(async () => {
    rack = await startPduRack(machines, { quorate: "none", base: freshImage("apt") });
    server = await serveFolder(testRelease()!.folder, RELEASE_URL);
  }, STEP_MS);
  afterAll(async () => {
    server?.close();
    await rack?.close();
  });
  return () => rack;
}
