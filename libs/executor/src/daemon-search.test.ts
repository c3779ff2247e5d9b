import { expect, test } from "vitest";
import { type ListedProcess, chooseDaemons } from "./daemon-search.ts";
import { type WatchTarget, watchTargets } from "./watch-target.ts";

/** The resource `it` was started from 1000 to 2000. */
function targets(agent: string, parameters: Record<string, string> = {}): WatchTarget[] {
  const [type = "", kind = "ocf"] = agent.split(":").toReversed();
  const monitor = { task: "monitor", intervalMs: 1, timeoutMs: 1, targetRc: 0, meta: {} };
  const names = { transitionKey: "", resource: "it", agent: { class: kind, provider: null, type } };
  return watchTargets({ ...monitor, ...names, parameters }, [{ fromMs: 1_000, toMs: 2_000 }]);
}

test.each<[string, Record<string, string>, object[]]>([
  ["IPaddr2", { ip: "10.0.0.1" }, [{ kind: "address", address: "10.0.0.1" }]],
  ["IPv6addr", { ipv6addr: "fd00::1" }, [{ kind: "address", address: "fd00::1" }]],
  ["Filesystem", { device: "/dev/sdb", directory: "/a" }, [{ kind: "mount", directory: "/a" }]],
  ["exportfs", { directory: "/a" }, [{ kind: "daemons" }]],
  ["PVFS2", { ip: "10.0.0.1", pidfile: "/p" }, [{ kind: "daemons", pidFiles: ["/p"] }]],
  ["mysql", { pid: "/p", rapid: "/q", pidfile: "r" }, [{ pidFiles: ["/p"] }]],
  ["nginx", { quorate_watch: "/p" }, [{ kind: "pidFile", file: "/p" }]],
  ["systemd:web", {}, [{ kind: "unit", unit: "web.service" }]],
  ["lsb:web.sh", {}, [{ kind: "unit", unit: "web.service" }, { kind: "daemons" }]],
  ["stonith:fence_ipmilan", { ip: "10.0.0.1" }, []],
])("the targets of %s %o", (agent, parameters, want) => {
  expect(targets(agent, parameters)).toMatchObject(want);
});

function listed(pid: number, name: string, more: Partial<ListedProcess> = {}): ListedProcess {
  return { pid, top: pid, name, startedMs: 0, resource: null, ...more };
}

const LAUNCHED = { startedMs: 1_500 };

test.each([
  {
    name: "what the start left behind, without its workers",
    agent: "custom",
    processes: [
      listed(1, "sshd"),
      listed(2, "d", LAUNCHED),
      listed(3, "d", { ...LAUNCHED, top: 2 }),
    ],
    want: [2],
  },
  {
    name: "by the environment, and never the daemon of another resource",
    agent: "apache",
    processes: [listed(1, "a", { resource: "it" }), listed(2, "b", { ...LAUNCHED, resource: "x" })],
    want: [1],
  },
  {
    name: "by name after a probe, beside an unrelated process of the same age",
    agent: "redis",
    processes: [listed(1, "redis-server"), listed(2, "cron", LAUNCHED), listed(3, "sshd")],
    want: [1, 2],
  },
  {
    name: "not by name if the start left such a daemon",
    agent: "nginx",
    processes: [listed(1, "nginx"), listed(2, "nginx", LAUNCHED)],
    want: [2],
  },
  {
    name: "the supervisor in place of the process in the pid file",
    agent: "mysql",
    processes: [listed(1, "runuser", { resource: "it" }), listed(9, "mariadbd", { top: 1 })],
    want: [1],
  },
  {
    name: "the process in the pid file, if it was started from a login",
    agent: "custom",
    processes: [listed(1, "sshd"), listed(9, "d", { top: 1 })],
    want: [9],
  },
])("$name", ({ agent, processes, want }) => {
  const [target] = targets(agent);
  if (target?.kind !== "daemons") throw new Error(`${agent} has no daemons`);
  expect(chooseDaemons(target, processes, [9]).map(({ pid }) => pid)).toEqual(want);
});
