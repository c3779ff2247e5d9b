/**
 * `start-children.ts DIR [--no-koffi]`: a service with an open store, which runs DIR/probe in every
 * way that a child can be started. Prints each output as JSON. Used by child-inheritance.test.ts.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";
import { silentLogger } from "../src/logger.ts";
import { startLineProcess } from "../src/process/line-process.ts";
import { createProcessStarter } from "../src/process/process-starter.ts";
import { runProcess } from "../src/process/spawn.ts";
import { openStore } from "../src/store/store.ts";

const [dir = "", option] = process.argv.slice(2);
if (option === "--no-koffi") {
  registerHooks({
    resolve: (name, context, next) => next(name === "koffi" ? "not-installed" : name, context),
  });
}
const store = openStore(join(dir, "store"));
const args = ["-c", readFileSync(join(dir, "probe"), "utf8")];
const probe = { command: "sh", args, env: { PATH: "/usr/bin:/bin" }, timeoutMs: 60_000 };

const starter = createProcessStarter(silentLogger);
const direct = await runProcess({ ...probe, stdin: "input\n" }).result;
// A run that is queued on a broken Perl fails, and the executor then repeats it
await starter.run(probe).result;
const helped = await starter.run(probe).result;
starter.close();
const afterClose = await starter.run(probe).result;
const missing = await runProcess({ ...probe, command: join(dir, "missing") }).result;
const ended = new EventTarget();
let lines = "";
const talker = startLineProcess({
  ...probe,
  onLine: (line) => (lines += `${line}\n`),
  onEnd: (stderr) => ended.dispatchEvent(new CustomEvent("end", { detail: stderr })),
});
talker.send("input");
talker.close();
const keepAlive = setInterval(() => {}, 1_000); // a closed child does not keep this process alive
const [{ detail }] = await once(ended, "end");
clearInterval(keepAlive);
await store.close();

const outputs = { direct, helped, afterClose, missing, lines: { stdout: lines, stderr: detail } };
process.stdout.write(JSON.stringify(outputs));
