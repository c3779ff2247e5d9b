/** `quorate resource op`: lists, adds, changes and deletes the operations of a resource. */
import { type Cli, EXIT, type OutputOption, addQueryAction, fetchCib } from "@quorate/cli";
import { Draft, orRefusal, removingEmpty, resourceOf } from "@quorate/operations";
import type { Command } from "commander";
import { targetOf } from "../../targets/cib-target.ts";
import { failureOf } from "../../targets/local-host.ts";
import { readPairs } from "./resource-words.ts";
import { addTypedChange } from "./typed-change.ts";

export function addOperationCommands(resource: Command, cli: Cli): void {
  const op = resource.command("op").description("manage operations, such as monitors");
  const listing = op
    .command("list <resource>")
    .description("list a resource's operations, with their ids");
  addQueryAction(cli, listing, list);
  const add = op
    .command("add <resource> <action> [words...]")
    .description("add an operation to a resource")
    .usage("RESOURCE ACTION [NAME=VALUE ...] [options]");
  addTypedChange(cli, add, (id: string, name: string, words: readonly string[]) => {
    const options = readPairs(words, "resource op add RESOURCE ACTION [NAME=VALUE ...]");
    return [{ kind: "add-operation", resource: id, name, options }];
  });
  const update = op
    .command("update <operation> <words...>")
    .description("change an operation; NAME= removes an option")
    .usage("ID NAME=VALUE ... [options]");
  addTypedChange(cli, update, (id: string, words: readonly string[]) => {
    const settings = removingEmpty(readPairs(words, "resource op update ID NAME=VALUE ..."));
    return [{ kind: "update-operation", id, settings }];
  });
  const remove = op.command("delete <operation...>").description("delete operations by their ids");
  addTypedChange(cli, remove, (ids: readonly string[]) =>
    ids.map((id) => ({ kind: "remove-operation", id })),
  );
}

async function list(cli: Cli, id: string, { outputAs }: OutputOption): Promise<number> {
  const { root } = await fetchCib((await targetOf(cli, undefined)).client);
  const found = orRefusal(() => resourceOf(new Draft(root), id));
  if (!found.ok) throw failureOf(found.error);
  const rows = found.value.all("op").map(({ attributes }) => Object.fromEntries(attributes));
  if (outputAs === "json") cli.printJson(rows);
  else if (rows.length === 0) cli.print(`${id} has no operations of its own`);
  for (const { id: own, name, ...options } of outputAs === "json" ? [] : rows) {
    const pairs = Object.entries(options).map((pair) => pair.join("="));
    cli.printLine(`${own}: ${[name, ...pairs].join(" ")}`);
  }
  return EXIT.ok;
}
