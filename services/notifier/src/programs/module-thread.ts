/** Worker entry point that runs a user's sink module. */
import { pathToFileURL } from "node:url";
import { parentPort, workerData } from "node:worker_threads";
import { type SinkCall, type SinkModule, reasonOf } from "@quorate/core";

export interface ModuleThreadData extends Pick<SinkCall, "cluster" | "settings"> {
  readonly file: string;
}

export type ModuleRequest = Pick<SinkCall, "event" | "id">;

export type ModuleReply =
  | { readonly kind: "delivered" }
  | { readonly kind: "refused" | "failed" | "misconfigured"; readonly reason: string };

const { file, cluster, settings } = workerData as ModuleThreadData;
const loaded = load();

parentPort?.on("message", (request: ModuleRequest) => {
  void answer(request).then((reply) => parentPort?.postMessage(reply));
});

async function answer(request: ModuleRequest): Promise<ModuleReply> {
  const module = await loaded;
  if (typeof module === "string") return { kind: "misconfigured", reason: module };
  try {
    const response = await module({ ...request, cluster, settings });
    if (typeof response !== "object" || response === null || !("refused" in response)) {
      return { kind: "delivered" };
    }
    return { kind: "refused", reason: String(response.refused) };
  } catch (error) {
    return { kind: "failed", reason: reasonOf(error) };
  }
}

/** Returns the module's default export, or an error message. */
async function load(): Promise<SinkModule | string> {
  try {
    const { default: module } = (await import(pathToFileURL(file).href)) as { default?: unknown };
    if (typeof module === "function") return module as SinkModule;
    return `${file} has no function as its default export`;
  } catch (error) {
    return `${file} cannot be loaded: ${reasonOf(error)}`;
  }
}
