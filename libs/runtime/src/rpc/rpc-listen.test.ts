import { expect, test } from "vitest";
import { rpcListen } from "./rpc-listen.ts";

const tls = { caFile: "/ca", certFile: "/cert", keyFile: "/key" };

test.each([
  { listen: null, open: null, refused: null },
  { listen: "127.0.0.1:7421", open: "127.0.0.1:7421", refused: null },
  { listen: "localhost:7421", open: "localhost:7421", refused: null },
  { listen: "[::1]:7421", open: "[::1]:7421", refused: null },
  { listen: "0.0.0.0:7421", open: null, refused: "0.0.0.0:7421" },
  { listen: "[::]:7421", open: null, refused: "[::]:7421" },
  { listen: "10.77.0.1:7421", open: null, refused: "10.77.0.1:7421" },
  { listen: "127.example.org:7421", open: null, refused: "127.example.org:7421" },
])("without tls, $listen: opened $open", ({ listen, ...want }) => {
  expect(rpcListen({ secure: false, rpc: { listen } })).toEqual({ ...want, control: null });
  const withTls = { open: listen, refused: null, control: null };
  expect(rpcListen({ secure: false, rpc: { listen, tls } })).toEqual(withTls);
});

test("a secure cluster opens no unauthenticated listener", () => {
  for (const listen of ["0.0.0.0:7421", "127.0.0.1:7421", null]) {
    const want = { open: null, refused: null, control: listen };
    expect(rpcListen({ secure: true, rpc: { listen } })).toEqual(want);
  }
});
