// Fence agent that stops and starts containers through the Docker or Podman socket. A container
// counts as off only when the engine reports that it has no process left.
// Interface: FenceAgentAPI.md of ClusterLabs.
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const API = "/v1.40";
const ANSWER_MS = 10_000;
const LOOK_MS = 200;
/** Timeout for a kill. A process stuck in the kernel, as on a lost disk, keeps its container alive. */
const END_MS = 20_000;
/** The exit code of `status` if the container is off. */
const OFF = 2;
const METADATA = `<?xml version="1.0" ?>
<resource-agent name="fence_container" shortdesc="Fence agent for containers">
<longdesc>Ends and starts containers of docker or podman through the socket of the engine that runs them.</longdesc>
<parameters>
<parameter name="action" required="1">
<getopt mixed="-o, --action=[action]"/><content type="string" default="reboot"/>
<shortdesc lang="en">Fencing action</shortdesc>
</parameter>
<parameter name="plug" required="1">
<getopt mixed="-n, --plug=[name]"/><content type="string"/>
<shortdesc lang="en">Name of the container</shortdesc>
</parameter>
<parameter name="socket" required="0">
<getopt mixed="--socket=[path]"/><content type="string" default="/run/engine.sock"/>
<shortdesc lang="en">Socket of the engine</shortdesc>
</parameter>
</parameters>
<actions>
<action name="on"/><action name="off"/><action name="reboot"/><action name="status"/>
<action name="list"/><action name="monitor"/><action name="metadata"/>
</actions>
</resource-agent>
`;

const options = readOptions();
try {
  process.exitCode = await act(options["action"] ?? "reboot");
} catch (error) {
  process.stderr.write(`fence_container: ${/** @type {Error} */ (error).message}\n`);
  process.exitCode = 1;
}

/** @param {string} action @returns {Promise<number>} exit code */
async function act(action) {
  switch (action) {
    case "metadata":
      process.stdout.write(METADATA);
      return 0;
    case "monitor":
      await ask("GET", "/_ping", [200]);
      return 0;
    case "list": {
      const found = JSON.parse(await ask("GET", "/containers/json?all=1", [200]));
      for (const { Names } of found) process.stdout.write(`${Names[0].replace("/", "")},\n`);
      return 0;
    }
    case "status": {
      const isOff = await isEnded();
      process.stdout.write(`Status: ${isOff ? "OFF" : "ON"}\n`);
      return isOff ? OFF : 0;
    }
    case "off":
      await end();
      return 0;
    case "on":
      await start();
      return 0;
    case "reboot":
      await end();
      await start();
      return 0;
    default:
      throw new Error(`there is no action ${action}`);
  }
}

/** Kills the container. The engine does not restart a container that was killed through its API. */
async function end() {
  // 409 means that the container is not running.
  await ask("POST", `${container()}/kill?signal=KILL`, [204, 409]);
  for (const untilMs = Date.now() + END_MS; Date.now() < untilMs; await sleep(LOOK_MS)) {
    if (await isEnded()) return;
  }
  throw new Error(`${options["plug"]} still runs ${END_MS / 1_000} s after it was killed`);
}

/** Starts the container. 304 means that it is already running. */
async function start() {
  await ask("POST", `${container()}/start`, [204, 304]);
}

async function isEnded() {
  const { State: state } = JSON.parse(await ask("GET", `${container()}/json`, [200]));
  const { Status: status, Running: running, Pid: pid } = state;
  return running === false && pid === 0 && (status === "exited" || status === "created");
}

function container() {
  const name = options["plug"] ?? options["port"] ?? "";
  if (!/^[\w.-]+$/.test(name))
    throw new Error(`plug: expected the name of a container, got "${name}"`);
  return `/containers/${name}`;
}

/** @param {string} method @param {string} path @param {readonly number[]} good @returns {Promise<string>} */
function ask(method, path, good) {
  const socketPath = options["socket"] ?? "/run/engine.sock";
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(ANSWER_MS);
    const asked = request({ socketPath, method, path: `${API}${path}`, signal }, (answer) => {
      let text = "";
      answer.setEncoding("utf8").on("data", (part) => (text += part));
      answer.on("error", reject);
      answer.on("end", () => {
        if (good.includes(answer.statusCode ?? 0)) resolve(text);
        else reject(new Error(`the engine answers ${answer.statusCode}: ${text.trim()}`));
      });
    });
    asked.on("error", (error) => reject(new Error(`${socketPath}: ${error.message}`)));
    asked.end();
  });
}

/** Reads options from arguments or stdin. @returns {Record<string, string | undefined>} */
function readOptions() {
  const words = process.argv.slice(2).join("\n");
  const given = words === "" ? readFileSync(0, "utf8") : words;
  const text = given.replaceAll(/^-o\n/gm, "action=").replaceAll(/^-n\n/gm, "plug=");
  return Object.fromEntries(
    [...text.matchAll(/^(?:--)?([\w-]+)=(.*)$/gm)].map(([, name, value]) => [name, value]),
  );
}
