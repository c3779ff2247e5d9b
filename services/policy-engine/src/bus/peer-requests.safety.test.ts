import { QuorateError, busSubjects } from "@quorate/core";
import { silentLogger } from "@quorate/runtime";
import { expect, test } from "vitest";
import { type NodePortOptions, askGateway, createNodePort } from "./peer-requests.ts";

const REQUEST = {
  authority: { term: 1, view: 1 },
  fenceId: "f1",
  action: "off",
  target: "n3",
  targetBootId: "b3",
  devices: [],
  timeoutMs: 1_000,
} as const;

test.each(["QUORATE_DISCONNECTED", "QUORATE_TIMEOUT"] as const)(
  "a fence request that fails with %s has an unknown outcome, as it may have been delivered",
  async (code) => {
    const bus = { request: () => Promise.reject(new QuorateError(code, "the connection broke")) };
    const fallbackRoutes = { busTo: () => bus };
    const parts = { bus, fallbackRoutes, subjects: busSubjects("c"), log: silentLogger };
    const options = parts as unknown as NodePortOptions;
    expect(await askGateway(options, "n2", REQUEST)).toMatchObject({ outcome: "unknown" });
    const told = await new Promise<string>((resolve) => {
      const onReply = ({ outcome }: { outcome: string }): void => resolve(outcome);
      const onSilence = (why: string): void => resolve(`silence: ${why}`);
      createNodePort(options).askGateway("n2", REQUEST, { onReply, onSilence });
    });
    expect(told).toBe("silence: the connection broke");
  },
);
