/**
 * Validates a user's CIB change locally, so that errors cite the user's line numbers, then sends
 * it.
 */
import {
  type CibVersion,
  parseXml,
  requireLoadableSize,
  serializeXml,
  upgradeCib,
  upgradeFragment,
  withCanonicalCase,
} from "@quorate/cib";
import { type Cli, writeWarnings } from "@quorate/cli";
import { countText, issueLine } from "@quorate/terminal";
import { type Issue, QuorateError } from "@quorate/core";
import type { CibOperation } from "@quorate/wire";
import { checkText } from "@quorate/agent-discovery";
import { changeWarnings } from "./change-warnings.ts";
import { withChosenAgents } from "./choose-agents.ts";
import { warnOfHolds } from "../hold-warnings.ts";
import { checkWithWitnesses } from "../witnesses.ts";

export interface ChangeSource {
  /** The file name or other label of the input, for error messages. */
  readonly name: string;
  /** True if the target is a running cluster, which does not support every CIB feature. */
  readonly isLive: boolean;
  /** True if the user has asked to remove each property that a replacement lacks. */
  readonly exact?: boolean;
  /** Converts the validated operation into one that fails after a concurrent change. */
  readonly guard?: (operation: CibOperation) => CibOperation;
}

/**
 * Sends the change unless local validation finds an error.
 * @throws QuorateError
 */
export async function sendChange(
  cli: Cli,
  operation: CibOperation,
  { name, isLive, exact = false, guard }: ChangeSource,
): Promise<CibVersion> {
  const whole = operation.kind === "replace" && operation.section === "all";
  const { xml } = operation;
  if (isLive) requireLoadableSize(xml);
  const checked = whole
    ? { issues: await documentIssues(cli, xml, isLive), xml: inUsualCase(xml) }
    : upgradedFragment(operation);
  const { issues } = checked;
  for (const issue of issues) cli.environment.writeError(`${issueLine(name, issue)}\n`);
  if (issues.some(({ severity }) => severity === "error")) {
    throw new QuorateError("QUORATE_CIB_INVALID", `the XML is not valid (${countText(issues)})`);
  }
  const chosen =
    isLive && operation.kind !== "delete"
      ? await withChosenAgents(cli, { name, text: xml }, (given) =>
          whole ? upgradeCib(given).root : upgradeFragment(given, operation).xml,
        )
      : null;
  const sent = { ...operation, xml: chosen === null ? checked.xml : serializeXml(chosen) };
  for (const issue of await changeWarnings(cli, sent)) {
    cli.environment.writeError(`${issueLine(name, issue)}\n`);
  }
  const client = await cli.client();
  const { user } = cli.environment;
  const { version, warnings = [] } = await client.cibApply(guard?.(sent) ?? sent, user, { exact });
  writeWarnings(cli, warnings);
  await warnOfHolds(cli, client);
  return version;
}

async function documentIssues(cli: Cli, xml: string, isLive: boolean): Promise<readonly Issue[]> {
  if (!isLive) return checkText(xml, false).issues;
  return (await checkWithWitnesses(cli, (witnesses) => checkText(xml, true, { witnesses }))).issues;
}

/**
 * Normalises the letter case in an XML text. If nothing needs to change, returns the original text,
 * so that its XML comments are preserved.
 */
function inUsualCase(text: string): string {
  const parsed = parseXml(text);
  if (!parsed.ok) return text;
  const usual = withCanonicalCase(parsed.value);
  return usual === parsed.value ? text : serializeXml(usual);
}

/**
 * Returns the XML to send. XML in the Heartbeat 2.0 format is first upgraded to the current schema.
 */
function upgradedFragment(operation: CibOperation): {
  readonly xml: string;
  readonly issues: readonly Issue[];
} {
  const parsed = parseXml(operation.xml);
  if (!parsed.ok) return { xml: operation.xml, issues: parsed.error };
  const { xml, issues } = upgradeFragment(parsed.value, operation);
  return { xml: xml === parsed.value ? operation.xml : serializeXml(xml), issues };
}
