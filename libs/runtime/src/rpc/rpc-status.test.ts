/** Tests the messages that users see when a gRPC call fails. The inputs are real grpc-js texts. */
import { Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { QuorateError } from "@quorate/core";
import { expect, test } from "vitest";
import { quorateErrorOf } from "./rpc-status.ts";

const failure = (code: status, details: string, trailers: Record<string, string> = {}): Error => {
  const metadata = new Metadata();
  for (const [key, value] of Object.entries(trailers)) {
    metadata.set(key, key.endsWith("-bin") ? Buffer.from(value) : value);
  }
  return Object.assign(new Error(details), { code, details, metadata }) satisfies ServiceError;
};

test.each([
  {
    name: "time-out",
    error: failure(status.DEADLINE_EXCEEDED, "Deadline exceeded after 5.012s,LB pick: 0.001s"),
    want: "QUORATE_TIMEOUT status: no answer within 5 s",
  },
  {
    name: "time-out without a time",
    error: failure(status.DEADLINE_EXCEEDED, "Deadline exceeded"),
    want: "QUORATE_TIMEOUT status: no answer in time",
  },
  {
    name: "nobody listens",
    error: failure(
      status.UNAVAILABLE,
      "No connection established. Last error: Error: connect ENOENT /run/x.sock. Resolution note: ",
    ),
    want: "QUORATE_DISCONNECTED status: no connection: connect ENOENT /run/x.sock",
  },
  {
    name: "a connection that ends in the middle of the call",
    error: failure(
      status.INTERNAL,
      "Received RST_STREAM with code 0 (Call ended without gRPC status)",
    ),
    want:
      "QUORATE_DISCONNECTED status: INTERNAL: " +
      "Received RST_STREAM with code 0 (Call ended without gRPC status)",
  },
  {
    name: "a method that the server does not have",
    error: failure(status.UNIMPLEMENTED, "no such method"),
    want: "QUORATE_WIRE_INVALID status: UNIMPLEMENTED: no such method",
  },
  {
    name: "a code of a later release",
    error: failure(status.UNAVAILABLE, "later", { "quorate-code": "QUORATE_LATER" }),
    want: "QUORATE_DISCONNECTED status: UNAVAILABLE: later",
  },
  {
    name: "a Quorate error from the server",
    error: failure(status.FAILED_PRECONDITION, "node2 is heard", {
      "quorate-code": "QUORATE_UNSAFE",
      "quorate-details-bin": "no JSON",
    }),
    want: "QUORATE_UNSAFE node2 is heard",
  },
  {
    name: "an error that is not from gRPC",
    error: new TypeError("x"),
    want: "QUORATE_WIRE_INVALID status: TypeError: x",
  },
])("$name: $want", ({ error, want }) => {
  const { code, message, cause } = quorateErrorOf(error, "status");
  expect([`${code} ${message}`, cause]).toEqual([want, error]);
});

test("a QuorateError is returned unchanged", () => {
  const error = new QuorateError("QUORATE_NOT_DC", "moved");
  expect(quorateErrorOf(error, "status")).toBe(error);
});
