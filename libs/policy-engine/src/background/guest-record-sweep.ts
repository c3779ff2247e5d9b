/** On the DC, drops or sets aside the records of deleted guests, and follows renamed ones. */
import { GUEST_RECORDS_LEVEL } from "@quorate/core";
import { STORAGE_DOCUMENT } from "@quorate/pvfs2";
import {
  type GuestRecords,
  guestRecords,
  withGuestRecords,
} from "../resource-state/guest-records.ts";
import { type TaskContext, isDc } from "./task-context.ts";

export class GuestRecordSweep {
  readonly #context: TaskContext;
  #isSubmitting = false;
  #swept: GuestRecords | null = null;

  constructor(context: TaskContext) {
    this.#context = context;
  }

  tick(): void {
    const { engine, timers, submit } = this.#context;
    const { documents, featureLevel } = engine.replica;
    const document = documents.get(STORAGE_DOCUMENT);
    if (document === undefined || featureLevel < GUEST_RECORDS_LEVEL) return;
    if (this.#isSubmitting || !isDc(this.#context)) return;
    const records = guestRecords(engine.replica);
    if (records === this.#swept) return;
    const text = withGuestRecords(document.text, records);
    if (text === document.text) return void (this.#swept = records);
    const change = { name: STORAGE_DOCUMENT, expected: document.version, text };
    this.#isSubmitting = true;
    submit({ kind: "document", atMs: timers.wallMs(), by: "the cluster", ...change }, () => {
      this.#isSubmitting = false;
    });
  }
}
