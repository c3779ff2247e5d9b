import { QuorateError } from "@quorate/core";
import { expect, test } from "vitest";
import { publishRecipients } from "./recipient-list.ts";

const recipients = [
  { kind: "webhook", route: { name: "hook", match: ["*"], severityMin: "info" } },
] as const;

test("writes the list only when it has changed", async () => {
  const written: string[] = [];
  let present = { version: 0, text: "" };
  const cluster = {
    document: async () => present,
    async putDocument({ text, expected }: { text: string; expected: number }) {
      written.push(`${expected} ${text.includes("hook")}`);
      present = { version: expected + 7, text };
    },
  };
  const tell = (kind: string): Promise<void> => {
    const listed = recipients.map((one) => ({ ...one, kind }));
    return publishRecipients({
      recipients: listed,
      cluster,
      node: "n1",
      end: AbortSignal.timeout(60_000),
    });
  };
  await tell("webhook");
  await tell("webhook");
  await tell("email");
  expect(written).toEqual(["0 true", "7 true"]);
});

test("does not retry after a permanent error", async () => {
  let tries = 0;
  const cluster = {
    document: async () => ({ version: 0, text: "" }),
    async putDocument() {
      tries += 1;
      throw new QuorateError("QUORATE_USAGE", "too long");
    },
  };
  await publishRecipients({ recipients, cluster, node: "n1", end: AbortSignal.timeout(60_000) });
  expect(tries).toBe(1);
});

test("stops retrying when aborted", async () => {
  const end = new AbortController();
  const cluster = {
    async document() {
      end.abort();
      throw new QuorateError("QUORATE_NO_QUORUM", "no quorum");
    },
    putDocument: () => Promise.reject(new Error("not to be written")),
  };
  await publishRecipients({ recipients, cluster, node: "n1", end: end.signal });
  expect(end.signal.aborted).toBe(true);
});
