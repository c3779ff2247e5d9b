/** Reads crm_mon's data from the live cluster or from a CIB file. */
import { fetchCib } from "@quorate/cli";
import type { ToolContext } from "../tool.ts";
import { type MonView, monView } from "./view.ts";

export async function readMonView({ cli, cibFile }: ToolContext): Promise<MonView> {
  const client = await cli.client();
  const live = cibFile === null ? await client.status() : null;
  const cib = await fetchCib(client);
  return monView(cib, live, live?.atMs ?? cli.environment.wallMs());
}
