/**
 * Claims this node's slot on each SBD device, and then reads its mailbox at every tick. The devices
 * are independent, so one that hangs delays no other. Source: docs/adr/0030-sbd.md.
 */
import type { SbdMailbox } from "@quorate/cib";
import type { BootId, Log, MonotonicMs } from "@quorate/core";
import {
  type DiskPorts,
  type MailboxOwner,
  type MailboxReading,
  type Procedure,
  claimMailbox,
  pollMailbox,
  runProcedure,
} from "@quorate/fencing-gateway";
import { BootList } from "./mailbox-boot-list.ts";

export type MailboxEvent =
  /** `device` is the position in `watchdog.sbdDevices`. */
  | { readonly kind: "mailboxClaimed"; readonly device: number; readonly mailbox: SbdMailbox }
  | { readonly kind: "mailboxClear"; readonly mailbox: SbdMailbox; readonly readAtMs: MonotonicMs }
  | { readonly kind: "mailboxFatal"; readonly description: string };

export interface SbdConfig extends MailboxOwner {
  readonly paths: readonly string[];
}

export interface MailboxReaderPorts extends DiskPorts {
  /**
   * Writes the boot lists. Must share no queue with `access`, or a disk that stalls only writes
   * would stop the polls.
   */
  readonly bootListAccess: DiskPorts["access"];
  readonly log: Log;
  readonly onEvent: (event: MailboxEvent) => void;
}

interface Device {
  readonly path: string;
  readonly bootList: BootList;
  mailbox: SbdMailbox | null;
  /** Abandons the procedure in progress. Null if there is none. */
  abandon: (() => void) | null;
  claimAtMs: MonotonicMs;
  problem: string | null;
}

/** The minimum time between two claims, which read all slots and may write. */
const CLAIM_PAUSE_MS = 2_000;

export class MailboxReader {
  readonly #owner: MailboxOwner;
  readonly #ports: MailboxReaderPorts;
  readonly #devices: readonly Device[];
  #bootIds: readonly BootId[] = [];

  constructor({ paths, ...owner }: SbdConfig, ports: MailboxReaderPorts) {
    this.#owner = owner;
    this.#ports = ports;
    const idle = { mailbox: null, abandon: null, claimAtMs: -Infinity, problem: null };
    const listPorts = { timers: ports.timers, access: ports.bootListAccess };
    this.#devices = paths.map((path) => ({ path, bootList: new BootList(listPorts), ...idle }));
  }

  /** Describes the devices that cannot be used now, or returns null. */
  get problem(): string | null {
    return this.#devices.flatMap(({ problem }) => problem ?? []).join("; ") || null;
  }

  /** Call with the boots of all nodes, from the cluster's newest answer. */
  onBoots(bootIds: readonly BootId[]): void {
    this.#bootIds = bootIds;
  }

  tick(): void {
    for (const device of this.#devices) {
      if (device.abandon !== null) continue;
      if (device.mailbox !== null) this.#poll(device, device.mailbox);
      else if (this.#ports.timers.nowMs() >= device.claimAtMs) this.#claim(device);
    }
  }

  /** Stops reading until the next tick. */
  stop(): void {
    for (const device of this.#devices) {
      device.abandon?.();
      device.abandon = null;
      device.mailbox = null;
      device.problem = null;
    }
  }

  #claim(device: Device): void {
    const { timers, log, onEvent } = this.#ports;
    device.claimAtMs = timers.nowMs() + CLAIM_PAUSE_MS;
    this.#run(device, claimMailbox(device.path, this.#owner), (mailbox) => {
      const twin = this.#devices.find((other) => other.mailbox?.uuid === mailbox.uuid);
      if (twin !== undefined) {
        return this.#report(device, `${device.path} is the same disk as ${twin.path}`);
      }
      device.mailbox = mailbox;
      log.info({ device: device.path, ...mailbox }, "watching the SBD mailbox");
      onEvent({ kind: "mailboxClaimed", device: this.#devices.indexOf(device), mailbox });
      this.#poll(device, mailbox);
    });
  }

  #poll(device: Device, mailbox: SbdMailbox): void {
    this.#run(device, pollMailbox(device.path, this.#owner, mailbox), (reading) =>
      this.#onReading(device, mailbox, reading),
    );
  }

  #onReading(device: Device, mailbox: SbdMailbox, reading: MailboxReading): void {
    const { log, onEvent } = this.#ports;
    const { path } = device;
    switch (reading.kind) {
      case "clear":
        device.bootList.update(reading.own, this.#bootIds);
        this.#report(device, device.bootList.problem);
        return onEvent({ kind: "mailboxClear", mailbox, readAtMs: reading.readAtMs });
      case "fatal": {
        const { command, from } = reading.message;
        const description = `${path} holds the SBD message "${command}" from ${from}`;
        return onEvent({ kind: "mailboxFatal", description });
      }
      case "answered": {
        const { command, from } = reading.message;
        const about = { device: path, command, from };
        if (command === "test") return log.info(about, "answered an SBD test message");
        return log.warn(about, "ignored an SBD message: only `quorate node stop` disarms");
      }
      case "lost":
        device.mailbox = null;
        return this.#report(device, `${path} no longer holds the slot of this node`);
    }
  }

  #run<T>(device: Device, procedure: Procedure<T>, onDone: (value: T) => void): void {
    let hasEnded = false;
    const abandon = runProcedure(procedure, this.#ports, (outcome) => {
      hasEnded = true;
      device.abandon = null;
      if (outcome.ok) onDone(outcome.value);
      else this.#report(device, outcome.error.message);
    });
    if (!hasEnded) device.abandon = abandon;
  }

  #report(device: Device, problem: string | null): void {
    if (problem === device.problem) return;
    device.problem = problem;
    const { log } = this.#ports;
    if (problem === null) log.info({ device: device.path }, "the SBD device works again");
    else log.warn({}, `the SBD device ${problem}`);
  }
}
