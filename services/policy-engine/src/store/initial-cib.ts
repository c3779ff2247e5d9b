/** Reads and validates the initial CIB, which the first leader proposes at bootstrap. */
import {
  type Cib,
  type OwnProperties,
  XML_LIMITS,
  XML_TEXT,
  emptyCib,
  heartbeatNamed,
  liveErrors,
  maskedValueErrors,
  parseCib,
  parseXml,
  withCanonicalCase,
  withOwnProperties,
} from "@quorate/cib";
import { INITIAL_CIB_BYTES_MAX, configurationText } from "@quorate/policy-engine";
import { QuorateError, assert, reasonOf } from "@quorate/core";
import { badInputText, decodeText, isBadInput, readBytes } from "@quorate/runtime/input";
import type { Logger, QuorateConfig } from "@quorate/runtime";
import { agentEnvironment } from "../inspect/agent-calls.ts";

interface Node {
  readonly config: Pick<QuorateConfig, "node" | "paths">;
  readonly log: Pick<Logger, "info">;
}

/**
 * Reads the initial CIB, or returns null if no file is configured. Drops the status section, which
 * only the cluster writes. The names of 2007 get their agents from those that `node` has.
 * @throws QuorateError QUORATE_CONFIG_INVALID if the document is invalid or too large.
 */
export async function readInitialCib(file: string | null, node?: Node): Promise<string | null> {
  if (file === null) return null;
  const xml = await readXml(file);
  const parsed = parseCib(xml);
  const issues = parsed.ok
    ? [...liveErrors(parsed.value.cib.root), ...maskedValueErrors(parsed.value.cib.root)]
    : parsed.error.issues;
  const errors = issues.filter(({ severity }) => severity === "error");
  if (!parsed.ok || errors.length > 0) {
    const problems = errors.map(({ place, path, message }) => {
      const where = place === null ? "" : `${place.line}:${place.column}: `;
      return `${file}:${where}${path}: ${message}`;
    });
    throw invalid(`is not a valid CIB:\n${problems.join("\n")}`);
  }
  const { cib } = parsed.value;
  const text = configurationText(node ? await withChosenAgents(cib, xml, node) : cib);
  const bytes = Buffer.byteLength(text);
  if (bytes > INITIAL_CIB_BYTES_MAX) throw invalid(tooLarge(file, bytes));
  return text;
}

/**
 * Adds the cluster's own properties to the result of `readInitialCib`. The DC would write them a
 * moment later, but that would make the first change of a user's script stale.
 */
export function completeInitialCib(text: string | null, own: OwnProperties): string {
  const parsed = parseXml(text ?? configurationText(emptyCib()));
  assert(parsed.ok, "the initial CIB has been validated");
  return configurationText({ root: withOwnProperties(parsed.value, own) });
}

async function withChosenAgents(cib: Cib, text: string, { config, log }: Node): Promise<Cib> {
  const parsed = parseXml(text);
  const given = parsed.ok ? withCanonicalCase(parsed.value) : cib.root;
  if (heartbeatNamed(given).length === 0) return cib;
  const { chooseHeartbeatAgents } = await import("@quorate/agent-discovery");
  const loaded = { given, upgraded: cib.root, stored: [] };
  const { xml: root, notes } = await chooseHeartbeatAgents(agentEnvironment(config), loaded);
  for (const { message } of notes) log.info({ choice: message }, "chose an agent of initialCib");
  return { ...cib, root };
}

async function readXml(file: string): Promise<string> {
  try {
    return decodeText(await readBytes(file, XML_LIMITS.lengthMax), XML_TEXT);
  } catch (cause) {
    const reason = isBadInput(cause) ? badInputText(file, cause) : reasonOf(cause);
    throw invalid(`cannot be read: ${reason}`);
  }
}

function tooLarge(file: string, bytes: number): string {
  return [
    `is too large: the configuration in ${file} takes ${bytes} bytes,`,
    `and the limit is ${INITIAL_CIB_BYTES_MAX}. Start without it,`,
    "and load it with `quorate restore --force` once the cluster is running",
  ].join(" ");
}

function invalid(what: string): QuorateError {
  return new QuorateError("QUORATE_CONFIG_INVALID", `policyEngine.initialCib ${what}`);
}
