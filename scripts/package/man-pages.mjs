// Generates the man pages of the npm package: `man quorate`, and one per agent such as `man
// ocf_quorate_PVFS2`, as is usual for OCF agents. The text comes from the agents' metadata and the
// command reference, which is generated from the command's help.
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseXml } from "@rgrove/parse-xml";

/** @typedef {import("@rgrove/parse-xml").XmlElement} XmlElement */

/** @param {{ projectDir: string, dist: string }} folders */
export function writeManPages({ projectDir, dist }) {
  const { version } = JSON.parse(readFileSync(join(projectDir, "package.json"), "utf8"));
  const agents = join(projectDir, "deploy", "ocf", "quorate");
  const folder = join(dist, "man");
  mkdirSync(folder);
  for (const name of readdirSync(agents)) {
    const { root } = parseXml(output(join(agents, name), ["meta-data"]).trimStart());
    if (root === null) throw new Error(`${name} has no meta-data`);
    writeFileSync(join(folder, `ocf_quorate_${name}.7`), agentPage(name, root, version));
  }
  const reference = output(process.execPath, [
    "--conditions=@quorate/source",
    join(projectDir, "scripts", "docs", "command-help.ts"),
  ]);
  writeFileSync(join(folder, "quorate.1"), commandPage(reference, version));
  writeFileSync(join(folder, "quorate-node.1"), nodePage(version));
}

/** @param {string} command @param {string[]} args */
function output(command, args) {
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    encoding: "utf8",
    timeout: 60_000,
  });
  if (status === 0) return stdout;
  throw new Error(`${command} ${args.join(" ")}: ${error?.message ?? stderr}`);
}

/** @param {string} name @param {XmlElement} agent @param {string} version */
function agentPage(name, agent, version) {
  const parameters = inside(agent, "parameters").filter(
    ({ name: element }) => element === "parameter",
  );
  const actions = inside(agent, "actions").filter(({ name: element }) => element === "action");
  const names = [...new Set(actions.map(({ attributes }) => attributes["name"] ?? ""))];
  const example = parameters
    .filter(isRequired)
    .map(({ attributes }) => `    ${attributes["name"]}=... \\\\`);
  return page([
    `.TH OCF_QUORATE_${escaped(name.toUpperCase())} 7 "" "Quorate ${version}" "OCF resource agents"`,
    ".SH NAME",
    `ocf_quorate_${escaped(name)} \\- ${escaped(textOf(agent, "shortdesc"))}`,
    ".SH SYNOPSIS",
    `\\fB${escaped(name)}\\fR [${names.map(escaped).join(" | ")}]`,
    ".SH DESCRIPTION",
    escaped(textOf(agent, "longdesc")),
    ".SH SUPPORTED PARAMETERS",
    ...parameters.flatMap(parameterLines),
    ".SH SUPPORTED ACTIONS",
    ...actions.flatMap(actionLines),
    ".SH EXAMPLE",
    ".nf",
    `quorate configure primitive p ocf:quorate:${escaped(name)} \\\\`,
    ...(example.length === 0 ? [] : ["  params \\\\", ...example]),
    "  op monitor interval=10s",
    ".fi",
    ".SH SEE ALSO",
    "\\fBquorate\\fR(1)",
  ]);
}

/** @param {XmlElement} parameter */
function parameterLines(parameter) {
  const content = inside(parameter).find(({ name }) => name === "content")?.attributes ?? {};
  const usual =
    content["default"] === undefined || content["default"] === ""
      ? ""
      : `, default \\fI${escaped(content["default"])}\\fR`;
  const what = `${isRequired(parameter) ? "required, " : ""}${escaped(content["type"] ?? "string")}${usual}`;
  return [
    ".TP",
    `\\fB${escaped(parameter.attributes["name"] ?? "")}\\fR (${what})`,
    escaped(textOf(parameter, "longdesc")),
  ];
}

/** @param {XmlElement} action */
function actionLines({ attributes }) {
  const advice = ["role", "interval", "timeout", "depth"].flatMap((name) =>
    attributes[name] === undefined ? [] : [`${name} ${attributes[name]}`],
  );
  return [
    ".TP",
    `\\fB${escaped(attributes["name"] ?? "")}\\fR`,
    escaped(advice.length === 0 ? "No advice." : `Advised: ${advice.join(", ")}.`),
  ];
}

/**
 * Converts the command reference, from its first block of help text on.
 * @param {string} reference @param {string} version
 */
export function commandPage(reference, version) {
  const lines = reference.slice(reference.indexOf("```text")).trimEnd().split("\n");
  return page([
    `.TH QUORATE 1 "" "Quorate ${version}" "Cluster management"`,
    ".SH NAME",
    "quorate \\- control and observe a high-availability cluster",
    ".SH SYNOPSIS",
    ...lines.map(referenceLine),
    ".SH SEE ALSO",
    "The manual is in the folder docs of the package.",
  ]);
}

/** @param {string} line */
function referenceLine(line) {
  if (line === "```text") return ".nf";
  if (line === "```") return ".fi";
  if (line.startsWith("## ")) return `.SH ${escaped(line.slice(3).toUpperCase())}`;
  return line.startsWith("### ") ? `.SS ${escaped(line.slice(4))}` : escaped(line);
}

/** @param {string} version */
function nodePage(version) {
  return page([
    `.TH QUORATE\\-NODE 1 "" "Quorate ${version}" "Cluster management"`,
    ".SH NAME",
    "quorate\\-node \\- all services of a Quorate node in one process",
    ".SH SYNOPSIS",
    "\\fBquorate\\-node\\fR [\\fB\\-\\-version\\fR]",
    ".SH DESCRIPTION",
    "Runs membership, policy\\-engine, executor, fencing\\-gateway and notifier in one process, instead of in",
    "five. systemd runs it as \\fBquorate\\-node.service\\fR. SIGHUP reads the configuration again, SIGTERM ends it.",
    "Neither stops a resource, but a node that does not come back in time is fenced.",
    ".SH OPTIONS",
    ".TP",
    "\\fB\\-\\-version\\fR",
    "Print the version and exit.",
    ".SH FILES",
    ".TP",
    "\\fI/etc/quorate/quorate.yaml\\fR",
    "Configuration, if the variable QUORATE_CONFIG names no other.",
    ".SH SEE ALSO",
    "\\fBquorate\\fR(1)",
  ]);
}

/** @param {XmlElement} element @param {string} [within] */
function inside(element, within) {
  const children = /** @type {XmlElement[]} */ (
    element.children.filter(({ type }) => type === "element")
  );
  if (within === undefined) return children;
  return children.filter(({ name }) => name === within).flatMap((child) => inside(child));
}

/** @param {XmlElement} element @param {string} name */
function textOf(element, name) {
  const found = inside(element).find((child) => child.name === name);
  return (found?.text ?? "").replaceAll(/\s+/g, " ").trim();
}

/** @param {XmlElement} parameter */
function isRequired({ attributes }) {
  return ["1", "true", "yes"].includes(attributes["required"] ?? "");
}

/** Escapes text for troff, so that none of it is read as a request. @param {string} text */
function escaped(text) {
  return text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replace(/^(?=[.'])/, "\\&");
}

/** @param {string[]} lines */
function page(lines) {
  return `${lines.join("\n")}\n`;
}
