import { QuorateError } from "@quorate/core";

/** Makes a fake client answer like a node before 0.4.0, so that commands use their fallbacks. */
export const OLDER_NODE: Readonly<Record<string, () => Promise<never>>> = Object.fromEntries(
  ["budget", "explain", "simulate", "listEvents", "listUsers", "putUser", "removeUser"].map(
    (name) => [name, unimplemented],
  ),
);

function unimplemented(): Promise<never> {
  const cause = Object.assign(new Error("UNIMPLEMENTED"), { code: 12 });
  return Promise.reject(new QuorateError("QUORATE_WIRE_INVALID", "no such method", { cause }));
}
