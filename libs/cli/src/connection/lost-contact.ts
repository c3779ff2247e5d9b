/**
 * Whether a cluster that the user has logged in to has other keys by now, which no second try helps
 * against.
 */
import { connect } from "node:tls";
import { type ClusterContext, readContexts } from "./context-file.ts";
import type { EnvironmentVariables } from "../environment/variables.ts";
import { findContext, hostAndPort } from "./find-context.ts";

const ANSWER_MS = 3_000;
/** A clock that is wrong, here or there, is another matter. */
const OF_TIME: ReadonlySet<string> = new Set(["CERT_HAS_EXPIRED", "CERT_NOT_YET_VALID"]);

/** What to tell the user; null: nothing of that kind is known. `address`: as for `connectTo`. */
export async function newKeysText(
  address: string,
  env: EnvironmentVariables,
): Promise<string | null> {
  const context = address.startsWith("unix:")
    ? null
    : findContext(await readContexts(env), address);
  if (context === null) return null;
  const answers = await Promise.all(context.addresses.map((one) => isForeign(one, context)));
  const at = context.addresses[answers.indexOf(true)];
  if (at === undefined) return null;
  const { cluster, user } = context;
  return (
    `the cluster ${cluster} has new keys since you logged in, or something else answers at ${at}. ` +
    `Nothing was sent there.\nTo log in again, run \`quorate user add ${user}\` on a node, and here what it prints.`
  );
}

/** Somebody answers there by TLS, and does not belong to the cluster that was logged in to. */
function isForeign(address: string, { ca }: Pick<ClusterContext, "ca">): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({
      ...hostAndPort(address),
      ca,
      ALPNProtocols: ["h2"],
      checkServerIdentity: () => undefined,
      rejectUnauthorized: false, // nothing is sent
      timeout: ANSWER_MS,
    });
    const end = (answer: boolean): void => {
      resolve(answer);
      socket.destroy();
    };
    socket.on("secureConnect", () => {
      // Declared as an Error, and really its code
      const why = String(socket.authorizationError);
      end(!socket.authorized && !OF_TIME.has(why));
    });
    for (const event of ["timeout", "error", "close"]) socket.on(event, () => end(false));
  });
}
