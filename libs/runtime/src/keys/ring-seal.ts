/** Seals and opens packets with the keys that are valid now, which may change at any time. */
import type { QuorateConfig } from "../config/config-schema.ts";
import { FileWatch } from "../file-watch.ts";
import type { Logger } from "../logger.ts";
import { readWhenChanged } from "../read-when-changed.ts";
import { type KeyRing, isSameRing, readKeyRing, ringFiles } from "./key-ring.ts";
import { type PacketSeal, createPacketSeal } from "./sealed-packet.ts";
import { every } from "../timers.ts";

export interface OpenedPacket {
  readonly body: Uint8Array;
  /** It was made with the key of the key file, not with the former one. */
  readonly isCurrent: boolean;
}

export interface RingSeal {
  /** One packet for each valid key: whoever has one of them can open one. */
  seal(body: Uint8Array): readonly Uint8Array[];
  /** Null: it was made with another key. */
  open(packet: Uint8Array): OpenedPacket | null;
}

export interface LiveRing extends RingSeal {
  readonly ring: KeyRing;
  /**
   * Reads the files at once. Never rejects: with a key that cannot be used the last one goes on.
   */
  reload(): Promise<KeyRing>;
  close(): void;
}

/** Within the dead time: until then others may not be heard. */
const LOOK_MS = 500;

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

/** @throws QuorateError QUORATE_CONFIG_INVALID when there is no good key at the start. */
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
      if (!isWarned) log.warn({ error }, "the cluster key cannot be read; the last one goes on");
      isWarned = true;
    }
    return ring;
  }

  /** After one that is under way: what it has read may be old. */
  async function reload(): Promise<KeyRing> {
    waiting += 1;
    last = last.then(read);
    const found = await last;
    waiting -= 1;
    return found;
  }

  const watch = new FileWatch(ringFiles(paths), reload);
  // A disk may hang
  const stop = every(LOOK_MS, () => void (waiting === 0 && watch.look()));
  return {
    seal: (body) => seal.seal(body),
    open: (packet) => seal.open(packet),
    get ring() {
      return ring;
    },
    reload,
    close() {
      stop();
      watch.close();
    },
  };
}
