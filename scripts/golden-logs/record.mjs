// `record.mjs RELEASE_DIR OUTPUT`: records one Raft log for each fault profile and each stored site
// of that release's simulator, and those of scripted-log.mjs, in the release's wire format. Each
// log is saved with the replicated state that the release's own applyCommand produces from it.
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { plainState } from "./plain-state.mjs";
import { SCRIPTED_NODES, scriptedSteps } from "./scripted-log.mjs";

/** The script uses the commands of release 0.5.0. */
const SCRIPT_LEVEL_MIN = 6;
const EMPTY_CIB =
  '<cib admin_epoch="0" epoch="0" num_updates="0" validate-with="pacemaker-3.9"><configuration>' +
  "<crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>";

const [release, output] = process.argv.slice(2);
/**
 * Imports a module of the old release by the first glob pattern that matches, because the directory
 * differs between releases.
 */
const load = (...patterns) =>
  import(join(release, patterns.flatMap((pattern) => globSync(pattern, { cwd: release }))[0]));
const { PROFILES, NAMED_PROFILES = [], runScenario } = await load("libs/sim/src/index.ts");
const { Checker } = await load("libs/sim/src/**/checker.ts");
const { applyCommand, createReplica } = await load(
  "libs/replica/src/index.ts",
  "libs/{controller,policy-engine}/src/index.ts",
);
const { decodeCommand, encodeCommand } = await load("libs/wire/src/index.ts");
const { FEATURE_LEVEL = 1 } = await load("libs/core/src/index.ts");
const { parseCib } = await load("libs/cib/src/index.ts");

/** Returns the bootstrap nodes and the committed commands of one simulator run. */
function simulate(options) {
  const commands = new Map();
  let nodes = null;
  const { applying } = Checker.prototype;
  Checker.prototype.applying = function (node, entry) {
    nodes ??= [...entry.replica.nodes.keys()];
    commands.set(entry.index, entry.command);
    applying.call(this, node, entry);
  };
  runScenario(options);
  Checker.prototype.applying = applying;
  return { nodes, commands: [...commands].sort(([a], [b]) => a - b) };
}

/** Returns one log up to the end of each step, because a later step may hide a difference. */
function recordScript() {
  const commands = [];
  return Object.entries(scriptedSteps(FEATURE_LEVEL)).map(([step, added]) => {
    for (const command of added) commands.push([commands.length + 1, command]);
    return record(`script, ${step}`, { nodes: SCRIPTED_NODES, commands });
  });
}

/** Only sites delete, rename and unmanage resources, and so test the rules of the holder ledger. */
function recordSites() {
  const files = globSync("libs/sim/testdata/sites/*.json", { cwd: release }).sort();
  return files.map((file) => {
    const { seed, site } = JSON.parse(readFileSync(join(release, file), "utf8"));
    return record(`site, ${basename(file, ".json")}`, simulate({ seed, site }));
  });
}

function record(profile, { nodes, commands }) {
  const replica = createReplica(nodes, parseCib(EMPTY_CIB).value.cib);
  const entries = commands.map(([index, command]) => {
    const data = encodeCommand(command);
    applyCommand(replica, index, decodeCommand(data));
    return [index, Buffer.from(data).toString("hex")];
  });
  return { profile, nodes, emptyCib: EMPTY_CIB, entries, state: plainState(replica) };
}

const logs = [...new Set([...PROFILES, ...NAMED_PROFILES])].map((profile, position) =>
  record(profile, simulate({ seed: 1 + position, profile })),
);
if (FEATURE_LEVEL >= SCRIPT_LEVEL_MIN) logs.push(...recordScript());
logs.push(...recordSites());
writeFileSync(output, gzipSync(JSON.stringify(logs), { level: 9 }));
process.stdout.write(`${output}: ${logs.length} logs\n`);
