// `npm test [STEP ...]`: set-up, then everything CI runs; `npm test -- quick` in a few minutes.
// scripts/test/steps.mjs has the steps. Ends with one line that counts tests, and exit code 0 only
// when all of them passed.
import { spawn } from "node:child_process";
import { build, environment, fail, installDependencies, projectDir } from "./setup.mjs";
import { whyItFailed } from "./test/failures.mjs";
import { QUICK, STEPS } from "./test/steps.mjs";

const steps = chosenSteps(process.argv.slice(2));
installDependencies();
build({ quiet: false });
const beside = steps.filter(({ isBeside }) => isBeside);
const isAlone = beside.length === 0;
let passed = 0;
/** @type {{ name: string, text: string }[]} */
const failures = [];
await Promise.all([runAll(steps.filter(({ isBeside }) => !isBeside)), runAll(beside)]);
// Again at the end: the output has thousands of lines
for (const { name, text } of failures)
  process.stdout.write(`\n== ${name} FAILED:\n${whyItFailed(text)}\n`);
process.stdout.write(`${passed} passed, ${failures.length} failed\n`);
process.exit(failures.length === 0 ? 0 : 1);

/** @param {string[]} words @returns {import("./test/steps.mjs").Step[]} */
function chosenSteps(words) {
  if (words.length === 1 && words[0] === "quick") return QUICK;
  const unknown = words.filter((word) => !STEPS.some(({ name }) => name === word));
  const names = STEPS.map(({ name }) => name).join(", ");
  if (unknown.length > 0)
    fail(`no test step ${unknown.join(", ")}; there are ${names}, and quick by itself`);
  return STEPS.filter(({ name }) => words.length === 0 || words.includes(name));
}

/** One after the other. A failure does not keep the others from being tried. */
async function runAll(those) {
  for (const step of those) {
    const startedMs = performance.now();
    process.stdout.write(isAlone ? `== ${step.name}\n` : `== ${step.name}: begins\n`);
    const { code, text } = await runStep(step.command);
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    const end = `== ${step.name}: ${code === 0 ? "ok" : "FAILED"} after ${seconds} s\n`;
    process.stdout.write(isAlone ? end : `\n== ${step.name}\n${text}${end}\n`);
    if (code === 0) passed += step.count(text);
    else failures.push({ name: step.name, text });
  }
}

/**
 * Steps that run beside each other are heard when they have ended.
 *
 * @param {string[]} command @returns {Promise<{ code: number, text: string }>}
 */
function runStep([command, ...args]) {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      cwd: projectDir,
      env: environment(),
      stdio: ["ignore", "pipe", "pipe"],
    });
    let text = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (part) => {
        text += part;
        if (isAlone) process.stdout.write(part);
      });
    }
    child.on("error", (error) => fail(`${command} cannot be run: ${error.message}`));
    child.on("close", (code) => resolve({ code: code ?? 1, text }));
  });
}
