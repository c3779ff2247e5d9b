/** SecretService: sets, lists and removes the shared secrets. Only administrators may call it. */
import { setTimeout as sleep } from "node:timers/promises";
import {
  QuorateError,
  type SharedSecret,
  secretDocument,
  secretNameProblem,
  secretText,
  secretValueProblem,
  sharedSecrets,
} from "@quorate/core";
import { type Engine, secretUsers } from "@quorate/policy-engine";
import { type Clock, type Logger, type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type ExportSecretsResponseProto,
  type ListSecretsResponseProto,
  type RemoveSecretRequestProto,
  type RemoveSecretResponseProto,
  type SecretInfoProto,
  type SecretServiceServer,
  SecretServiceService,
  type SetSecretRequestProto,
  type SetSecretResponseProto,
} from "@quorate/wire";
import type { NodeQueries } from "../bus/node-queries.ts";
import { requireAcceptable, submitDocument } from "../calls/document-changes.ts";
import { type SharingParts, requirePrivateBus, requireSharing } from "../calls/require-sharing.ts";
import type { Requests } from "../calls/submit-to-log.ts";
import {
  type NodeSecrets,
  type SecretAnswers,
  askForSecrets,
  hasSecret,
  lackingNodes,
} from "./node-secrets.ts";

export interface SecretServiceParts extends SharingParts {
  readonly engine: Pick<Engine, "replica" | "report" | "electorate">;
  readonly requests: Requests;
  readonly queries: Pick<NodeQueries, "ask">;
  readonly clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly log: Logger;
}

/** How long a change waits for the copies of the reachable nodes. */
const SPREAD_MS = 3_000;
const POLL_MS = 100;

export function createSecretService(parts: SecretServiceParts): RpcService {
  const { config, engine, requests, queries, clock, log } = parts;
  const { replica } = engine;
  const nodes = { node: config.node, engine, queries };

  /** Returns the secret as the majority has it. */
  async function latest(name: string): Promise<SharedSecret | undefined> {
    refuseUsage(secretNameProblem(name));
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    return sharedSecrets(replica.documents).get(name);
  }

  async function set(request: SetSecretRequestProto): Promise<SetSecretResponseProto> {
    const { name, value, by, mustBeNew, dryRun } = request;
    const before = await latest(name);
    requirePrivateBus(parts, "secret");
    refuseUsage(secretValueProblem(value));
    if (mustBeNew && before !== undefined)
      throw new QuorateError("QUORATE_EXISTS", `the secret ${name} exists already`);
    if (before?.value === value) {
      const answers = await awaitCopies(name, before);
      const needing = nodesWhere(answers, (one) => needsNewVersion(one, name, before));
      if (needing.length === 0) return { ...outcomeOf(name, before, answers), isChanged: false };
    }
    const secret = { value, by, atMs: clock.wallMs() };
    const text = secretText(secret);
    const change = { name: secretDocument(name), expected: before?.version ?? 0, by, text };
    if (dryRun) {
      requireAcceptable(parts, change, { kind: "secret", name });
      return { secret: null, differentLocalOn: [], isChanged: true };
    }
    await submitDocument(parts, change);
    const version = replica.documents.get(change.name)?.version ?? replica.applied;
    const answers = await awaitCopies(name, { version });
    return { ...outcomeOf(name, { ...secret, version }, answers), isChanged: true };
  }

  function outcomeOf(
    name: string,
    secret: SharedSecret,
    answers: SecretAnswers,
  ): Omit<SetSecretResponseProto, "isChanged"> {
    return {
      secret: infoOf(name, secret, secretUsers(replica.cib.root), answers),
      differentLocalOn: nodesWhere(answers, (one) => one?.local === "different"),
    };
  }

  async function awaitCopies(name: string, secret: { version: number }): Promise<SecretAnswers> {
    const endMs = clock.nowMs() + SPREAD_MS;
    const isBehind = (one: NodeSecrets | null): boolean =>
      one !== null && one.failure === null && !hasSecret(one, name, secret);
    for (;;) {
      const answers = await askForSecrets(nodes, name);
      if (nodesWhere(answers, isBehind).length === 0 || clock.nowMs() >= endMs) return answers;
      await sleep(POLL_MS);
    }
  }

  async function list(): Promise<ListSecretsResponseProto> {
    const secrets = sorted();
    if (secrets.length === 0) {
      requireSharing(parts, "secret");
      return { secrets: [] };
    }
    const [users, answers] = [secretUsers(replica.cib.root), await askForSecrets(nodes)];
    return { secrets: secrets.map(([name, secret]) => infoOf(name, secret, users, answers)) };
  }

  async function remove(request: RemoveSecretRequestProto): Promise<RemoveSecretResponseProto> {
    const { name, force, by } = request;
    const secret = await latest(name);
    if (secret === undefined) {
      requireSharing(parts, "secret");
      const message = `there is no shared secret ${name}. See \`quorate secret list\``;
      throw new QuorateError("QUORATE_NOT_FOUND", message);
    }
    const answers = await askForSecrets(nodes, name);
    const localOn = nodesWhere(answers, (one) => one !== null && one.local !== "none");
    const usedBy = [...(secretUsers(replica.cib.root).get(name) ?? [])];
    if (usedBy.length > 0 && !force) {
      const local =
        localOn.length === 0 ? "" : ` A local file would take over on ${localOn.join(", ")}.`;
      const message =
        `the secret ${name} is used by ${usedBy.join(", ")}.${local} ` +
        "Change the configuration first, or add --force";
      throw new QuorateError("QUORATE_UNSAFE", message);
    }
    const change = { name: secretDocument(name), expected: secret.version, text: "", by };
    await submitDocument(parts, change);
    return { usedBy, localOn, unreachable: nodesWhere(answers, (one) => one === null) };
  }

  function exportAll(): ExportSecretsResponseProto {
    return { secrets: sorted().map(([name, { value }]) => ({ name, value })) };
  }

  function sorted(): readonly (readonly [string, SharedSecret])[] {
    return [...sharedSecrets(replica.documents)].toSorted(([a], [b]) => (a < b ? -1 : 1));
  }

  const implementation: SecretServiceServer = {
    setSecret: rpcHandler(set, log),
    listSecrets: rpcHandler(list, log),
    removeSecret: rpcHandler(remove, log),
    exportSecrets: rpcHandler(exportAll, log),
  };
  return { definition: SecretServiceService, implementation };
}

/** A new version replaces a copy from before a recovery, but cannot repair a write that fails. */
function needsNewVersion(one: NodeSecrets | null, name: string, secret: SharedSecret): boolean {
  if (one === null || hasSecret(one, name, secret)) return false;
  return one.failure === null || one.kept.includes(name);
}

function infoOf(
  name: string,
  secret: SharedSecret,
  users: ReadonlyMap<string, readonly string[]>,
  answers: SecretAnswers,
): SecretInfoProto {
  return {
    name,
    setBy: secret.by,
    setAtMs: secret.atMs,
    usedBy: [...(users.get(name) ?? [])],
    storedOn: nodesWhere(answers, (one) => one !== null && hasSecret(one, name, secret)),
    lacking: lackingNodes(answers, name, secret),
    unreachable: nodesWhere(answers, (one) => one === null),
  };
}

function nodesWhere(answers: SecretAnswers, test: (one: NodeSecrets | null) => boolean): string[] {
  return [...answers].flatMap(([node, answer]) => (test(answer) ? node : []));
}

function refuseUsage(problem: string | null): void {
  if (problem !== null) throw new QuorateError("QUORATE_USAGE", problem);
}
