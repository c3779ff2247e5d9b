// Checks that each service responds: nats-server must send its greeting, and the gRPC services must
// answer an HTTP/2 ping. A hung service does neither.
import { existsSync } from "node:fs";
import { connect as connectHttp2 } from "node:http2";
import { connect } from "node:net";

const SERVICES = ["membership", "policy-engine", "executor", "fencing-gateway", "notifier"];
/** The only services that a witness runs. */
const VOTING = SERVICES.slice(0, 2);
const LIMIT_MS = 20_000;

const run = process.env["QUORATE_PATHS_RUN"] ?? "/run/quorate";
const [wanted = "node"] = process.argv.slice(2);
const socketOf = (/** @type {string} */ service) => `${run}/${service}.sock`;
const expected =
  wanted === "node"
    ? [
        "nats-server",
        ...SERVICES.filter((one) => VOTING.includes(one) || existsSync(socketOf(one))),
      ]
    : [wanted];

const limit = setTimeout(() => end(`no answer within ${LIMIT_MS} ms`), LIMIT_MS);
for (const service of expected) {
  await (service === "nats-server" ? greeting() : ping(socketOf(service))).catch((error) =>
    end(`${service}: ${error.message}`),
  );
}
clearTimeout(limit);
process.stdout.write(`${expected.join(", ")}: ok\n`);

function greeting() {
  return new Promise((resolve, reject) => {
    const socket = connect(4222, "127.0.0.1", () => {});
    socket.once("error", reject);
    socket.once("data", () => resolve(socket.destroy()));
  });
}

/** @param {string} path */
function ping(path) {
  return new Promise((resolve, reject) => {
    const session = connectHttp2("http://localhost", { createConnection: () => connect(path) });
    session.once("error", reject);
    session.once("connect", () =>
      session.ping((error) => (error === null ? resolve(session.destroy()) : reject(error))),
    );
  });
}

/** @param {string} why @returns {never} */
function end(why) {
  process.stdout.write(`${why}\n`);
  process.exit(1);
}
