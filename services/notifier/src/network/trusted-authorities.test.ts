/** A process reads the trust store only once, so the sender runs in a process of its own. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { startMailSink } from "@quorate/fixtures/mail-sink";
import { expect, onTestFinished, test } from "vitest";

const run = promisify(execFile);
const REQUEST =
  "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=company " +
  "-addext subjectAltName=IP:127.0.0.1 -keyout key -out cert";

const SENDER = `
import { sendBySmtp } from "../mail/smtp-client.ts";
import { createHttpPoster } from "../web/http-post.ts";
const [url, proxy, port] = process.argv.slice(1);
const works = (promise) => promise.then(() => true, () => false);
const call = { url, headers: {}, body: "", signal: AbortSignal.timeout(60_000) };
const hook = await works(createHttpPoster({ env: {} }).post(call));
const proxied = await works(createHttpPoster({ env: {}, proxy }).post(call));
const smtp = { host: "127.0.0.1", port: Number(port), passwordFile: null, tls: "required" };
const mail = { from: "a@example.org", to: ["b@example.org"], subject: "", text: "", headers: {} };
await sendBySmtp(mail, mail.to, { smtp, timeoutMs: 60_000 });
console.log(JSON.stringify({ hook, proxied, other: await works(fetch(url)) }));
process.exit();`;

test.each([
  { name: "the machine's store", variable: "SSL_CERT_FILE", alerts: true, other: false },
  { name: "the roots of Node.js", variable: "NODE_EXTRA_CA_CERTS", alerts: true, other: true },
  { name: "neither", variable: "UNUSED", alerts: false, other: false },
])("a certificate in $name", async ({ variable, alerts, other }) => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-trust-"));
  await run("openssl", REQUEST.split(" "), { cwd: dir });
  const [key = "", cert = ""] = ["key", "cert"].map((name) =>
    readFileSync(join(dir, name), "utf8"),
  );
  const mail = await startMailSink({ certificate: { key, cert } });
  const web = createServer({ key, cert }, (_, response) => response.end());
  const proxy = process.getBuiltinModule("node:http").createServer();
  const [webPort = 0, proxyPort] = await Promise.all(
    [web, proxy].map(async (server) => {
      await once(server.listen(0, "127.0.0.1"), "listening");
      onTestFinished(() => void server.close());
      return (server.address() as AddressInfo).port;
    }),
  );
  proxy.on("connect", (_, socket) => {
    socket.on("error", () => {}).write("HTTP/1.1 200 OK\r\n\r\n");
    socket
      .pipe(connect(webPort, "127.0.0.1"))
      .on("error", () => {})
      .pipe(socket);
  });
  onTestFinished(() => mail.close());
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const places = [`https://127.0.0.1:${webPort}`, `http://127.0.0.1:${proxyPort}`, `${mail.port}`];
  const { stdout } = await run(
    process.execPath,
    ["--conditions=@quorate/source", "-e", SENDER, ...places],
    {
      cwd: import.meta.dirname,
      env: { [variable]: join(dir, "cert"), NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"] },
    },
  );
  expect(JSON.parse(stdout)).toEqual({ hook: alerts, proxied: alerts, other });
  expect(mail.mails()).toHaveLength(alerts ? 1 : 0);
});
