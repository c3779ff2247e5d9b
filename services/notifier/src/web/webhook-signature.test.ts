import { expect, test } from "vitest";
import { signedHeaders } from "./webhook-signature.ts";

test("matches the example from the Standard Webhooks libraries", () => {
  const call = {
    id: "msg_p5jXN8AQM9LWM0D4loKWxJek",
    atMs: 1_614_265_330_999,
    body: '{"test": 2432232314}',
  };
  expect(signedHeaders(call, "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")).toMatchObject({
    "webhook-id": call.id,
    "webhook-timestamp": "1614265330",
    "webhook-signature": "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
  });
  expect(signedHeaders(call, null)).not.toHaveProperty("webhook-signature");
});

test("includes the timestamp in the standard signature, but not in Quorate-Signature", () => {
  const of = (atMs: number): Readonly<Record<string, string>> =>
    signedHeaders({ id: "7.0", atMs, body: "{}" }, "a secret of any text");
  expect(of(5_000)["webhook-signature"]).not.toBe(of(6_000)["webhook-signature"]);
  expect(of(5_000)["quorate-signature"]).toBe(of(6_000)["quorate-signature"]);
});
