/**
 * The certificate authorities for mail servers and webhooks: those of Node.js, and the machine's
 * trust store. The process's default stays as it is, so the cluster's own TLS is not affected.
 */
import { type SecureContext, createSecureContext, getCACertificates } from "node:tls";

let context: SecureContext | undefined;

/** Built on first use, because parsing the certificates takes time and memory. */
export function recipientTrust(): SecureContext {
  return (context ??= createSecureContext({
    ca: [...new Set([...getCACertificates("default"), ...getCACertificates("system")])],
  }));
}
