import { afterEach, expect, test, vi } from "vitest";
import { requireTools } from "../package/build-tools.ts";

afterEach(() => vi.unstubAllEnvs());

test("a package build names every missing tool, and how to install it", () => {
  vi.stubEnv("PATH", "/nonexistent");
  expect(() => requireTools(["rpmbuild", "strip"])).toThrow(
    "Cannot build the package:\n" +
      "  rpmbuild is missing: apt install rpm\n" +
      "  strip is missing: apt install binutils",
  );
});
