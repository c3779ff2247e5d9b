import type { QuorateConfig } from "@quorate/runtime";
import { expect, test } from "vitest";
import { LiveConfig } from "./live-config.ts";

const config = (cluster: string) => ({ cluster }) as QuorateConfig;

test("a follower receives each configuration until it unsubscribes", () => {
  const live = new LiveConfig(config("first"));
  const seen: string[] = [];
  const unsubscribe = live.follow(({ cluster }) => seen.push(cluster));
  live.use(config("second"));
  unsubscribe();
  live.use(config("third"));
  expect(seen).toEqual(["first", "second"]);
});
