import { makeElement } from "@quorate/cib";
import { expect, test } from "vitest";
import { configuredLevels } from "./fencing-topology.ts";

test.each([
  [["elm", "ash"], "ash"],
  [["ash", "ASH"], "ASH"],
])("of levels for %j, the node ASH gets those for %s", (targets, want) => {
  const levels = targets.map((target) =>
    makeElement("fencing-level", { target, index: "1", devices: target }),
  );
  const configuration = makeElement("configuration", {}, [
    makeElement("fencing-topology", {}, levels),
  ]);
  expect(configuredLevels(makeElement("cib", {}, [configuration]), "ASH")).toEqual([[want]]);
});
