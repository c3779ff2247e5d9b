/** Checks that servers bind only to their own address, so that several can run on one node. */
import type { Finding } from "./finding.ts";
import { type Pvfs2Config, type Pvfs2Server, lastSetting } from "./pvfs2-config.ts";

export function checkBinding({ servers, defaultsAt }: Pvfs2Config): readonly Finding[] {
  const found = new Map<string, Finding>();
  for (const server of servers) {
    const setting = lastSetting(server.settings, "TCPBindSpecific");
    if (/^yes$/i.test(setting?.value ?? "no")) continue;
    const isValid = setting === null || /^no$/i.test(setting.value);
    const rival = servers.find((other) => other !== server && sharesPort(other, server));
    if (isValid && rival === undefined) continue;
    const { file, line } = setting ?? defaultsAt ?? { file: server.file, line: null };
    const message = isValid
      ? `${server.alias} binds its port on all addresses, so no other server (such as ` +
        `${rival?.alias}) can start on the same node`
      : `pvfs2-server will not start: TCPBindSpecific must be yes or no, not "${setting.value}"`;
    const key = `${file}:${line}`;
    if (found.has(key)) continue;
    found.set(key, { severity: "error", file, line, message, instead: ["TCPBindSpecific yes"] });
  }
  return [...found.values()];
}

function sharesPort(a: Pvfs2Server, b: Pvfs2Server): boolean {
  const ports = tcpPorts(b);
  return tcpPorts(a).some((port) => ports.includes(port));
}

function tcpPorts({ addresses }: Pvfs2Server): readonly (number | null)[] {
  return addresses.filter(({ transport }) => transport === "tcp").map(({ port }) => port);
}
