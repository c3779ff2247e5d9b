import { expect, test } from "vitest";
import { createDiskWatch } from "./disk-watch.ts";

const MIB = 1_048_576;

test.each([
  { free: 500 * MIB, warning: null, refused: null },
  { free: null, warning: null, refused: null },
  {
    free: 100 * MIB,
    warning: "The disk with /data has 100 MiB left: free some space before it is full",
    refused: null,
  },
  {
    free: 3 * MIB,
    warning: expect.stringMatching(/^THE DISK IS FULL: .* 3 MiB left/),
    refused: "QUORATE_STORE_FAILED",
  },
])("with $free bytes left", ({ free, warning, refused }) => {
  const logged: string[] = [];
  const note = (_: object, message: string): void => void logged.push(message);
  const watch = createDiskWatch({
    path: "/data",
    node: "n1",
    log: { warn: note, info: note },
    freeBytes: () => free,
  });
  watch.close();
  const code = ((): unknown => {
    try {
      return watch.demandRoom() ?? null;
    } catch (error) {
      return (error as { readonly code: string }).code;
    }
  })();
  expect([logged[0] ?? null, code, logged.length]).toEqual([
    warning,
    refused,
    warning === null ? 0 : 1,
  ]);
});
