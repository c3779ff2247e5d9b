import { BEYOND_THIS_NODE, Refusal } from "@quorate/operations";

/** The `perform` of a client that has no node behind it. The command then plans by itself. */
export function plannedByCommand(): Promise<never> {
  return Promise.reject(new Refusal("beyondNode", `${BEYOND_THIS_NODE} anything`));
}

/** False for a CIB file and for a dry run, where no agent runs and waiting changes nothing. */
export function hasNode(client: { readonly perform: unknown }): boolean {
  return client.perform !== plannedByCommand;
}
