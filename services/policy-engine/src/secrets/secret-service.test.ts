import { SHARED_ITEMS_LEVEL } from "@quorate/core";
import { silentLogger, systemClock } from "@quorate/runtime";
import { expect, test } from "vitest";
import { createSecretService } from "./secret-service.ts";

/** Makes one call to a service whose log accepts nothing. Returns the answer or the error's text. */
function call(method: string, cluster: { secure: boolean; featureLevel: number }) {
  const { secure, featureLevel } = cluster;
  const { implementation } = createSecretService({
    config: { node: "n1", secure },
    engine: { replica: { featureLevel, documents: new Map() } },
    requests: { ask: async () => ({}), submit: () => Promise.reject(new Error("submitted")) },
    weakKey: () => null,
    clock: systemClock,
    log: silentLogger,
  });
  const request = { name: "pdu", value: "private", by: "test" };
  return new Promise((resolve) =>
    implementation[method]({ request, getPath: () => method }, (error, answer) =>
      resolve(error?.details ?? answer),
    ),
  );
}

test.each([
  { secure: false, featureLevel: SHARED_ITEMS_LEVEL, remedy: "quorate init --adopt" },
  { secure: true, featureLevel: SHARED_ITEMS_LEVEL - 1, remedy: "quorate upgrade finish" },
])("a cluster that needs `$remedy` refuses, but can be backed up", async (cluster) => {
  for (const method of ["setSecret", "listSecrets", "removeSecret"])
    expect(await call(method, cluster)).toContain(cluster.remedy);
  expect(await call("exportSecrets", cluster)).toEqual({ secrets: [] });
});
