import { parseCib } from "@quorate/cib";
import { readState } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { StateReading } from "./state-reading.ts";

function replicaOf(count) {
  const resources = Array.from(
    { length: count },
    (_, at) => `<primitive id="r${at}" class="ocf" provider="heartbeat" type="Dummy"/>`,
  );
  return parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
    <configuration><crm_config/><nodes/><resources>${resources.join("")}</resources><constraints/>
    </configuration><status/></cib>`).value;
}

const at = (nowMs) => ({ nowMs, wallMs: 0 });

test("a small cluster is read at once, and again after five seconds", () => {
  const reading = new StateReading(({ cib }) => cib);
  const counts = [0, 4_000, 5_000].map(
    (nowMs, more) => reading.recent(replicaOf(1 + more), at(nowMs)).resources.length,
  );
  expect([counts, reading.isRenewing]).toEqual([[1, 1, 3], false]);
});

test("a large cluster is read in slices, with the same result", () => {
  const [reading, replica] = [new StateReading(({ cib }) => cib), replicaOf(1_000)];
  expect(reading.recent(replica, at(0))).toBeNull();
  let slices = 1;
  for (; reading.isRenewing; slices += 1) reading.advance();
  expect(slices).toBeGreaterThanOrEqual(5);
  expect(reading.recent(replica, at(1))).toEqual(readState(replica.cib, 0));
});

test("an unfinished renewal does not replace a newer reading", () => {
  const [reading, newer] = [new StateReading(({ cib }) => cib), replicaOf(2)];
  reading.recent(replicaOf(1_000), at(0));
  reading.current(newer, at(1));
  for (let slice = 0; slice < 10; slice += 1) reading.advance();
  expect(reading.recent(newer, at(2)).resources).toHaveLength(2);
});
