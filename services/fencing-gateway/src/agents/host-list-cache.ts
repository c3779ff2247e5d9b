/**
 * Caches the host list of the STONITH plug-in from the 2007 PVFS2 high-availability guide. Plug-ins
 * are queried for their hosts before each fencing, which is slow on a busy machine. Caching is safe
 * for this plug-in, because the plug-in looks the host up again in its configuration file when it
 * switches the power. Caching is unsafe for other plug-ins: a virtual machine may have moved, and
 * its old hypervisor would report it as off.
 */
import { type DeviceResult, type DeviceRun, sameName } from "@quorate/fencing-gateway";
import { ABORTED, type DeviceAdapter, isAborted } from "../device-adapter.ts";

const LISTS_MAX = 64;
/** A parameter that only the PVFS2 STONITH plug-in has, and that therefore identifies it. */
const OWN_PARAMETER = "fs_name";

export function withHostListCache(plugins: DeviceAdapter): DeviceAdapter {
  const lists = new Map<string, DeviceResult>();

  async function run(asked: DeviceRun, signal?: AbortSignal): Promise<DeviceResult> {
    const { agent, parameters } = asked.device;
    if (parameters[OWN_PARAMETER] === undefined) return plugins.run(asked, signal);
    const key = JSON.stringify([agent, parameters]);
    const known = lists.get(key);
    if (asked.action === "list" && known !== undefined && names(known, asked.sought)) return known;
    const result = await plugins.run(asked, signal);
    // Keep the cached list after an abort: the device has not failed, and the fencing that follows
    // needs the list.
    if (isAborted(signal)) return ABORTED;
    if (result.kind !== "done") lists.delete(key);
    else if (asked.action === "list" && lists.size < LISTS_MAX) lists.set(key, result);
    return result;
  }

  return { run, close: () => plugins.close() };
}

function names(list: DeviceResult, host: string | undefined): boolean {
  return list.kind === "done" && host !== undefined && sameName(list.targets, host) !== null;
}
