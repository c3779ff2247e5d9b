/** Answers the query with which release 0.4.0 evaluates the readiness. */
import type { Fact, NodeFacts } from "@quorate/health";

/** `needs` is the query's JSON. It leaves out the devices that other resources create. */
export function missingPartsOf(facts: NodeFacts, needs: string): string {
  const { devices: wanted } = JSON.parse(needs) as { readonly devices: readonly string[] };
  const absent = facts.devices.filter(({ name, path }) => path === null && wanted.includes(name));
  return JSON.stringify({
    agents: facts.agents,
    devices: absent.map(({ name }) => name),
    volumeGroups: undefinedNames(facts.volumeGroups),
    drbd: undefinedNames(facts.drbd),
  });
}

function undefinedNames(definitions: readonly Fact<"volumeGroups" | "drbd">[]): readonly string[] {
  return definitions.filter(({ id }) => id === null).map(({ name }) => name);
}
