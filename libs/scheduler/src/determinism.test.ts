/**
 * The same input must give a byte-identical decision, regardless of XML formatting, earlier calls,
 * time zone and locale.
 */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { Cib, XmlElement } from "@quorate/cib";
import {
  applyOperation,
  parseCib,
  parseXml,
  serializeCib,
  serializeXml,
  updateStatus,
  withAttribute,
  withChildren,
} from "@quorate/cib";
import { Prng } from "@quorate/core";
import { NODE_EXIT_FLAGS } from "@quorate/fixtures/installation";
import { expect, test, vi } from "vitest";
import { NOW } from "../conformance/generator-state.ts";
import { generateCib, parseFeatures } from "../conformance/generate.ts";
import { ORDERLESS, rearrange, writeLoosely } from "../conformance/shuffle-cib.ts";
import { mutateTree } from "../fuzz/mutate.ts";
import { schedule } from "./schedule.ts";
import { simulateGraph } from "./simulate.ts";

const NOW_MS = NOW * 1000;
/** These tests are CPU-bound, so they need a long timeout on a busy machine. */
const TIMEOUT_MS = 60_000;
const SEEDS = Array.from({ length: 12 }, (_, seed) => seed + 1);

/**
 * A CIB with features that the random CIBs lack: unfencing of several nodes, monitors that start at
 * the same time, and a time-of-day rule.
 */
const UNFENCING_CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration><crm_config/>
  <nodes>${["n1", "n2", "n3", "n4"].map((node) => `<node id="${node}" uname="${node}"/>`).join("")}</nodes>
  <resources><primitive id="device" class="stonith" type="fence_scsi"><meta_attributes id="m"><nvpair id="m-p" name="provides" value="unfencing"/></meta_attributes></primitive>
    <clone id="c"><primitive id="p" class="ocf" provider="test" type="Dummy"><operations>
      <op id="slow" name="monitor" interval="20s"/><op id="quick" name="monitor" interval="5s"/><op id="deep" name="monitor" interval="60s"/></operations></primitive></clone></resources>
  <constraints><rsc_location id="l" rsc="c"><rule id="r" score="-INFINITY" boolean-op="and"><expression id="e" attribute="#uname" operation="eq" value="n4"/>
    <date_expression id="d" operation="in_range" start="2025-06-15 15:00:00" end="2025-06-15 16:00:00"/><date_expression id="h" operation="date_spec"><date_spec id="s" hours="15"/></date_expression>
  </rule></rsc_location></constraints></configuration><status>${["n1", "n2", "n3", "n4"].map((node) => `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member"/>`).join("")}</status></cib>`;
const texts = [...SEEDS.map((seed) => generateCib(seed, parseFeatures("all"))), UNFENCING_CIB];

function treeOf(text: string): XmlElement {
  const parsed = parseXml(text);
  if (!parsed.ok) throw new Error(parsed.error[0]?.message);
  return parsed.value;
}

function read(text: string): Cib {
  const loaded = parseCib(text);
  if (!loaded.ok) throw new Error(loaded.error.issues[0]?.message);
  return loaded.value.cib;
}

/** Returns the whole decision as JSON, or "refused" if the CIB is rejected. */
function decide(text: string): string {
  const loaded = parseCib(text);
  return loaded.ok ? JSON.stringify(schedule(loaded.value.cib, NOW_MS)) : "refused";
}

test.each(ORDERLESS)(
  "the order of %s does not affect the decision",
  (what) => {
    const moved = texts.filter((text, seed) => {
      const other = serializeXml(rearrange(treeOf(text), new Prng(seed), [what]));
      expect(
        JSON.stringify(schedule(read(other), NOW_MS)) === decide(text),
        `document ${seed}`,
      ).toBe(true);
      return other !== text;
    });
    expect(moved.length).toBeGreaterThan(5);
  },
  TIMEOUT_MS,
);

test(
  "order does not affect the decision for mutated CIBs either",
  () => {
    let decided = 0;
    for (let seed = 0; seed < 60; seed++) {
      const parsed = parseXml(mutateTree(treeOf(texts[seed % texts.length]!), new Prng(seed)));
      if (!parsed.ok) continue;
      const mutated = parsed.value;
      const decision = decide(serializeXml(mutated));
      expect(
        decide(serializeXml(rearrange(mutated, new Prng(seed)))) === decision,
        `seed ${seed}`,
      ).toBe(true);
      if (decision !== "refused") decided++;
    }
    expect(decided).toBeGreaterThan(30);
  },
  TIMEOUT_MS,
);

test(
  "white space, comments, quotes and character references do not affect the decision",
  () => {
    for (const [seed, text] of texts.entries()) {
      const other = writeLoosely(treeOf(text), new Prng(seed));
      expect(other).toContain("&#");
      expect(decide(other) === decide(text), `document ${seed}`).toBe(true);
    }
  },
  TIMEOUT_MS,
);

test(
  "earlier calls, for other clusters or a similar one, do not affect the decision",
  async () => {
    const before = texts.map(decide);
    for (const [at, text] of texts.entries()) {
      const cib = read(text);
      // `next` shares most elements with `cib`, like consecutive states of a running cluster.
      const next = updateStatus(cib, (status) => withChildren(status, status.children.slice(1)));
      schedule(next, NOW_MS);
      schedule(cib, NOW_MS + 3_600_000);
      expect(JSON.stringify(schedule(cib, NOW_MS)) === before[at], `document ${at}`).toBe(true);
    }
    for (const at of [0, 7, 12]) {
      vi.resetModules();
      const cold = await import("./schedule.ts");
      expect(cold.schedule).not.toBe(schedule);
      expect(
        JSON.stringify(cold.schedule(read(texts[at]!), NOW_MS)) === before[at],
        `document ${at}, cold`,
      ).toBe(true);
    }
  },
  TIMEOUT_MS,
);

test(
  "a CIB modified in memory gives the same decision as its serialized text",
  () => {
    for (const [at, text] of texts.entries()) {
      let cib = read(text);
      for (let round = 0; round < 2; round++) {
        cib = changeOption(simulateGraph(cib, schedule(cib, NOW_MS), NOW_MS).after, round);
        expect(
          JSON.stringify(schedule(cib, NOW_MS)) === decide(serializeCib(cib)),
          `document ${at}, round ${round}`,
        ).toBe(true);
      }
    }
  },
  TIMEOUT_MS,
);

/**
 * Patches a cluster option, as an administrator would, and marks one node as lost in the status.
 */
function changeOption(cib: Cib, round: number): Cib {
  const xml = `<cluster_property_set id="patched"><nvpair id="patched-${round}" name="${["symmetric-cluster", "stop-all-resources"][round]}" value="${round === 0}"/></cluster_property_set>`;
  const patched = applyOperation(cib, {
    kind: "modify",
    section: "crm_config",
    xml,
    allowCreate: true,
  });
  if (!patched.ok) throw new Error(patched.error.issues[0]?.message);
  return updateStatus(patched.value, (status) =>
    withChildren(
      status,
      status.children.map((state, at) =>
        at === round + 1 ? withAttribute(state, "in_ccm", "false") : state,
      ),
    ),
  );
}

/** Reads CIBs from standard input and prints their decisions. */
const PROGRAM = `
  import { text } from "node:stream/consumers";
  import { parseCib } from "@quorate/cib";
  import { schedule } from "@quorate/scheduler";
  const { texts, nowMs } = JSON.parse(await text(process.stdin));
  process.stdout.write(JSON.stringify([new Date(nowMs).getHours(), Intl.DateTimeFormat().resolvedOptions().locale, ...texts.map((one) => JSON.stringify(schedule(parseCib(one).value.cib, nowMs)))]));
`;

test(
  "the time zone and locale do not affect the decision",
  () => {
    const some = texts.slice(-6);
    const [hour, locale, ...decisions] = JSON.parse(
      execFileSync(
        process.execPath,
        [
          ...NODE_EXIT_FLAGS,
          "--conditions=@quorate/source",
          "--input-type=module",
          "--eval",
          PROGRAM,
        ],
        {
          cwd: join(import.meta.dirname, ".."),
          input: JSON.stringify({ texts: some, nowMs: NOW_MS }),
          encoding: "utf8",
          maxBuffer: 2 ** 28,
          timeout: TIMEOUT_MS,
          env: { ...process.env, TZ: "Asia/Kolkata", LC_ALL: "tr_TR.UTF-8" },
        },
      ),
    ) as [number, string, ...string[]];
    // Verify that the child process really used the requested time zone and locale.
    expect([hour, locale]).toEqual([new Date(NOW_MS + 5.5 * 3_600_000).getUTCHours(), "tr-TR"]);
    expect(decisions.map((decision, at) => decision === decide(some[at]!))).toEqual(
      some.map(() => true),
    );
  },
  TIMEOUT_MS,
);
