/** Reads and validates the initial CIB, which the first leader proposes at bootstrap. */
import { XML_LIMITS, XML_TEXT, liveErrors, maskedValueErrors, parseCib } from "@quorate/cib";
import { INITIAL_CIB_BYTES_MAX, configurationText } from "@quorate/policy-engine";
import { QuorateError, reasonOf } from "@quorate/core";
import { badInputText, decodeText, isBadInput, readBytes } from "@quorate/runtime/input";

/**
 * Reads the initial CIB, or returns null if no file is configured. Drops the status section, which
 * only the cluster writes.
 * @throws QuorateError QUORATE_CONFIG_INVALID if the document is invalid or too large.
 */
export async function readInitialCib(file: string | null): Promise<string | null> {
  if (file === null) return null;
  const parsed = parseCib(await readXml(file));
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
  const text = configurationText(parsed.value.cib);
  const bytes = Buffer.byteLength(text);
  if (bytes > INITIAL_CIB_BYTES_MAX) throw invalid(tooLarge(file, bytes));
  return text;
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
