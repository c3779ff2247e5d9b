/** For any input, the parsers must quickly return a result or an error with a line number. */
import { Prng } from "@quorate/core";
import { expect, test } from "vitest";
import { readAuthkeys } from "./authkeys.ts";
import { readCorosyncConf } from "./corosync-conf.ts";
import { readHaCf } from "./ha-cf.ts";

const READERS = { "ha.cf": readHaCf, authkeys: readAuthkeys, "corosync.conf": readCorosyncConf };
const PIECES = [
  ["\n", "\n", "\n", "\t", " ", "{", "}", "#", ":", ",", "%", "0", "-", "9", ".", "\r", "\0"],
  ["\u00e9", "totem {\n", "interface {\n", "nodelist {\nnode {\n", "ring0_addr: ", "token: "],
  ["mcastaddr: ", "node ", "mcast eth0 ", "225.0.0.1 ", "694", "ucast ", "deadtime "],
  ["auth ", "1 sha1 ", "__proto__ "],
].flat();

test.each(Array.from({ length: 300 }, (_, seed) => seed))(
  "survives random file fragments, seed %i",
  (seed) => {
    const random = new Prng(seed);
    const text = Array.from({ length: 40 }, () => PIECES[random.below(PIECES.length)]).join("");
    for (const read of Object.values(READERS)) {
      const result = read(text);
      const places = result.ok ? [] : result.error.map(({ place }) => place?.line ?? 0);
      expect(result.ok || Math.min(...places) >= 1, text).toBe(true);
    }
  },
);

test.each([
  { name: "blanks within a line", text: `totem${" ".repeat(100_000)}x` },
  { name: "sections within sections", text: `a {\n${"b {\n".repeat(25_000)}` },
  { name: "one long word", text: "1".repeat(120_000) },
  { name: "colons", text: ":".repeat(120_000) },
])("rejects $name quickly", ({ text }) => {
  const before = process.cpuUsage(); // CPU time does not grow with the load of the machine
  for (const read of Object.values(READERS)) expect(read(text).ok).toBe(false);
  expect(process.cpuUsage(before).user / 1_000).toBeLessThan(5_000);
});
