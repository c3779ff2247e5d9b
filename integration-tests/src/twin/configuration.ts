/** Turns the statements of a scenario into the XML that both cluster managers get. */
import { type XmlElement, child, serializeXml } from "@quorate/cib";
import { readStatements } from "@quorate/dialects";
import { changeConfiguration } from "@quorate/operations";
import { device } from "./scenarios/phrases.ts";

/**
 * Pacemaker would take the load of the host for its own, and slow down. Quorate tolerates a pause
 * for as long as Corosync does, as after a takeover.
 */
export const BASE = `property stonith-enabled=true concurrent-fencing=true node-action-limit=32
property load-threshold=10000% dc-deadtime=3s pause-tolerance=5s
alert twin /usr/local/bin/twin-alert select nodes fencing resources attributes to all
${device("power")}`;

/** Returns the CIB with the statements applied. A scenario's own fence device replaces `power`. */
export function withStatements(cib: XmlElement, text: string): XmlElement {
  const replacesPower = text !== BASE && text.includes("stonith:") && hasPower(cib);
  const whole = replacesPower ? `delete power-place power\n${text}` : text;
  const { statements, issues } = readStatements(whole);
  const errors = issues.filter(({ severity }) => severity === "error");
  const changed = changeConfiguration(cib, statements, "update");
  if (errors.length === 0 && changed.ok) return changed.value;
  const all = changed.ok ? errors : [...errors, ...changed.error.issues];
  throw new Error(`${all.map(({ message }) => message).join("; ")}, in:\n${text}`);
}

export function configurationXml(cib: XmlElement): string {
  return serializeXml(child(cib, "configuration")!);
}

function hasPower(cib: XmlElement): boolean {
  return configurationXml(cib).includes('id="power"');
}
