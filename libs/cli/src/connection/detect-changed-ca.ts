/**
 * Detects that a cluster's keys have changed since the user logged in. Retrying the connection
 * cannot help in that case.
 */
import { connect } from "node:tls";
import { readContexts } from "./context-file.ts";
import type { EnvironmentVariables } from "../environment/variables.ts";
import { type ClusterContext, findContext, hostAndPort } from "@quorate/client/contexts";

const ANSWER_MS = 3_000;
/**
 * TLS errors that point to a wrong clock on the client or the server, rather than to changed
 * cluster keys.
 */
const CLOCK_ERRORS: ReadonlySet<string> = new Set(["CERT_HAS_EXPIRED", "CERT_NOT_YET_VALID"]);

/**
 * Returns an error message if the certificate of the cluster at `address` is no longer signed by
 * the CA that was saved at login. Otherwise returns null. `address` has the same form as for
 * `connectTo`.
 */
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
    "Nothing was sent there.\n" +
    `To log in again, run \`quorate user add ${user}\` on a node, then run the command it prints here.`
  );
}

/** True if a TLS server answers at `address` with a certificate that the saved CA did not sign. */
function isForeign(address: string, { ca }: Pick<ClusterContext, "ca">): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({
      ...hostAndPort(address),
      ca,
      ALPNProtocols: ["h2"],
      checkServerIdentity: () => undefined,
      rejectUnauthorized: false, // safe, because this connection sends no data
      timeout: ANSWER_MS,
    });
    const end = (answer: boolean): void => {
      resolve(answer);
      socket.destroy();
    };
    socket.on("secureConnect", () => {
      // `authorizationError` is typed as an Error but holds the error code at run time.
      const why = String(socket.authorizationError);
      end(!socket.authorized && !CLOCK_ERRORS.has(why));
    });
    for (const event of ["timeout", "error", "close"]) socket.on(event, () => end(false));
  });
}
