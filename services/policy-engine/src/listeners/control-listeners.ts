/**
 * The listeners for callers other than the node's administrators: a socket for other local users
 * and, in secure clusters, a TLS port for nodes and remote users. access-guard.ts checks each call.
 */
import { join } from "node:path";
import { type Caller, USERS_DOCUMENT, parseUsers, userOfKey } from "@quorate/access";
import { child } from "@quorate/cib";
import type { Engine, Housekeeping } from "@quorate/policy-engine";
import { isSameNode, parseNetwork } from "@quorate/core";
import {
  type Clock,
  type GuardedCall,
  type Logger,
  type PeerCertificate,
  type QuorateConfig,
  type RpcService,
  type TlsRpcServer,
  rpcListen,
  serveRpc,
  serveTlsRpc,
  tlsFilesOf,
} from "@quorate/runtime";
import { parseHostPort } from "@quorate/setup";
import { type CallerOf, createAccessGuard } from "./access-guard.ts";
import { keepControlPort } from "./control-port.ts";
import { type LoginParts, createLoginService } from "../calls/login-service.ts";
import type { LoginStore } from "../sessions/login-store.ts";
import { createOwnerProof } from "./local-user-auth.ts";

export interface ControlListeners {
  /** The control port, or null if it is not open. */
  readonly port: number | null;
  close(deadlineMs: number): Promise<void>;
}

export interface ControlListenersOptions {
  readonly config: Pick<QuorateConfig, "node" | "paths">;
  readonly engine: Pick<Engine, "replica" | "electorate">;
  /** `HOST:PORT` of the control port, or null for none. */
  readonly control: string | null;
  /** Creates the services for authorized callers. Called once per listener. */
  readonly services: (callerOf: CallerOf) => readonly RpcService[];
  /**
   * Services that unauthenticated clients of the control port may call. These services check a
   * token themselves.
   */
  readonly publicServices: readonly RpcService[];
  readonly login: LoginParts;
  readonly logins: Pick<LoginStore, "callerOf" | "revision">;
  /** Runs the check of open connections for revoked rights. */
  readonly housekeeping: Housekeeping;
  readonly clock: Clock;
  readonly log: Logger;
}

/** A world-writable directory with the sticky bit, so users cannot touch each other's entries. */
const PROOF_PLACE = "/tmp";
const EVERYBODY = 0o666;

export async function openControlListeners(
  options: ControlListenersOptions,
): Promise<ControlListeners> {
  const { config, engine, control, services, publicServices, login, logins, clock, log } = options;
  const guard = createAccessGuard({ engine, log });
  const proofs = createOwnerProof({ place: PROOF_PLACE, clock });
  const local = await serveRpc({
    addresses: [`unix:${join(config.paths.run, "control.sock")}`],
    services: [...services(guard.callerOf), createLoginService(login, { proofs })],
    guard: (call) => guard.check(call, callerWithProof(call.proof), config.node),
    mode: EVERYBODY,
    log,
  });
  const files = tlsFilesOf(config.paths);
  const port = control === null ? null : await keepControlPort({ files, open: openPort, log });

  function callerWithProof(proof: string | null): Caller {
    if (proof === null) return UNAUTHENTICATED;
    const user = proofs.userOf(proof);
    return user === null ? (logins.callerOf(proof) ?? UNAUTHENTICATED) : { kind: "user", user };
  }

  function openPort(): Promise<TlsRpcServer> {
    const certificates = new WeakMap<object, PeerCertificate>();
    const certificateOf = (call: object): PeerCertificate | null => certificates.get(call) ?? null;
    return serveTlsRpc({
      address: control!,
      files,
      services: [
        ...services(guard.callerOf),
        ...publicServices,
        createLoginService(login, { certificateOf }),
      ],
      guard: (call: GuardedCall, peer: PeerCertificate | null) => {
        if (peer !== null) certificates.set(call.key, peer);
        guard.check(call, callerWith(engine, peer), addressOf(call.peer));
      },
      isKnown: (peer) => callerWith(engine, peer).kind !== "stranger",
      log,
    });
  }

  /**
   * Returns the state that access rights depend on. Excludes the CIB's status section, which
   * changes constantly.
   */
  const source = (): readonly unknown[] => {
    const { cib, documents } = engine.replica;
    const members = membersOf(engine).join(" ");
    const users = documents.get(USERS_DOCUMENT)?.version;
    return [child(cib.root, "configuration"), users, members, logins.revision()];
  };
  let seen = source();
  const stop = options.housekeeping.add(() => {
    const now = source();
    if (now.every((one, at) => one === seen[at])) return;
    seen = now;
    for (const listener of [local, port]) {
      listener
        ?.recheck()
        .catch((error: unknown) =>
          log.error({ error }, "cannot recheck the rights of open connections"),
        );
    }
  });

  return {
    get port() {
      return port?.port ?? null;
    },
    async close(deadlineMs) {
      stop();
      await Promise.all([local.close(deadlineMs), port?.close(deadlineMs)]);
    },
  };
}

/**
 * Returns the control addresses of all nodes, starting with this node's address. Returns an empty
 * list if there is no control port.
 */
export function controlAddresses({
  config,
  engine,
}: {
  readonly config: Pick<QuorateConfig, "node" | "nodes" | "secure" | "rpc">;
  readonly engine: Pick<Engine, "replica">;
}): readonly string[] {
  const { control } = rpcListen(config);
  if (control === null) return [];
  const text = engine.replica.documents.get("network")?.text;
  const network = text === undefined ? null : parseNetwork(text);
  const nodes = network?.ok === true ? network.value.nodes : config.nodes;
  const port = network?.ok === true ? network.value.ports.control : parseHostPort(control).port;
  const own = nodes.filter(({ name }) => isSameNode(name, config.node));
  const others = nodes.filter((node) => !own.includes(node));
  return [...own, ...others].map(({ address }) => {
    const host = address.includes(":") ? `[${address}]` : address;
    return `${host}:${port}`;
  });
}

const UNAUTHENTICATED: Caller = { kind: "stranger" };

function membersOf({ electorate }: Pick<Engine, "electorate">): readonly string[] {
  return [...electorate.voters, ...electorate.learners];
}

function callerWith(
  engine: ControlListenersOptions["engine"],
  peer: PeerCertificate | null,
): Caller {
  if (peer === null) return UNAUTHENTICATED;
  if (peer.isOfCluster) {
    // Check membership too, because the certificate of a removed node stays valid until the cluster
    // key is rotated
    const isMember = membersOf(engine).some((member) => isSameNode(member, peer.name));
    return isMember ? { kind: "node" } : UNAUTHENTICATED;
  }
  const users = parseUsers(engine.replica.documents.get(USERS_DOCUMENT)?.text ?? null);
  const name = users.ok ? userOfKey(users.value, peer.pin) : null;
  return name === null ? UNAUTHENTICATED : { kind: "user", user: { name, groups: [] } };
}

/** Strips the port from a peer address: `10.0.0.1:5000` gives `10.0.0.1`. */
function addressOf(peer: string): string {
  return peer.replace(/:\d+$/, "").replace(/^::ffff:/, "");
}
