/** Signs and verifies packets with the currently valid keys, which may change at any time. */
import type { QuorateConfig } from "../config/config-schema.ts";
import { FileWatch } from "../files/file-watch.ts";
import type { Logger } from "../logger.ts";
import { readWhenChanged } from "../files/read-when-changed.ts";
import { type KeyRing, isSameRing, readKeyRing, ringFiles } from "./key-ring.ts";
import { type PacketSeal, createPacketSeal } from "./packet-hmac.ts";

export interface OpenedPacket {
  readonly body: Uint8Array;
  /** True if the packet was signed with the current cluster key, false if with the previous key. */
  readonly isCurrent: boolean;
}

export interface RingSeal {
  /**
   * Returns one signed packet per valid key, so that a node that has only one of the keys can still
   * verify a packet.
   */
  seal(body: Uint8Array): readonly Uint8Array[];
  /** Returns null if no valid key verifies the packet. */
  open(packet: Uint8Array): OpenedPacket | null;
}

export interface LiveRing extends RingSeal {
  readonly ring: KeyRing;
  /**
   * Rereads the key files now. Never rejects: if the key is unusable, the last usable key stays in
   * effect.
   */
  reload(): Promise<KeyRing>;
  close(): void;
}

/**
 * The interval for rereading the key files. It must be shorter than the heartbeat timeout
 * (`deadTimeMs`), since heartbeats may be rejected until a new key is read.
 */
const POLL_MS = 500;

export function createRingSeal({ key, former }: KeyRing): RingSeal {
  const current = createPacketSeal(key);
  const seals: readonly PacketSeal[] =
    former === null ? [current] : [current, createPacketSeal(former)];
  return {
    seal: (body) => seals.map((one) => one.seal(body)),
    open(packet) {
      for (const one of seals) {
        const body = one.open(packet);
        if (body !== null) return { body, isCurrent: one === current };
      }
      return null;
    },
  };
}

/** @throws QuorateError QUORATE_CONFIG_INVALID if there is no valid key on startup. */
export async function openKeyRing(options: {
  readonly paths: QuorateConfig["paths"];
  readonly log: Pick<Logger, "info" | "warn">;
  readonly onChange?: (ring: KeyRing) => void;
}): Promise<LiveRing> {
  const { paths, log, onChange } = options;
  const readRing = readWhenChanged(ringFiles(paths), () => readKeyRing(paths));
  let ring = await readRing();
  let seal = createRingSeal(ring);
  let last: Promise<KeyRing> = Promise.resolve(ring);
  let waiting = 0;
  let isWarned = false;

  async function read(): Promise<KeyRing> {
    try {
      const found = await readRing();
      isWarned = false;
      if (isSameRing(found, ring)) return ring;
      log.info({ former: found.former !== null }, "the cluster key has changed");
      ring = found;
      seal = createRingSeal(found);
      onChange?.(found);
    } catch (error) {
      if (!isWarned) log.warn({ error }, "cannot read the cluster key; keeping the last good key");
      isWarned = true;
    }
    return ring;
  }

  /**
   * Rereads the key files after any read in progress has finished, because that read's result may
   * already be out of date.
   */
  async function reload(): Promise<KeyRing> {
    waiting += 1;
    last = last.then(read);
    const found = await last;
    waiting -= 1;
    return found;
  }

  const watch = new FileWatch(ringFiles(paths), reload);
  watch.schedule(POLL_MS, () => {
    if (waiting > 0) return; // the disk may be hung
    void (isWarned ? reload() : watch.poll()); // the watch would cache a failed read
  });
  return {
    seal: (body) => seal.seal(body),
    open: (packet) => seal.open(packet),
    get ring() {
      return ring;
    },
    reload,
    close: () => watch.close(),
  };
}
