import { expect, test } from "vitest";
import { CommandFailure } from "../failure/exit-code.ts";
import { decodeText, readText } from "./read-text.ts";

async function refusal(work: () => Promise<string> | string): Promise<string> {
  try {
    return `accepted: ${await work()}`;
  } catch (error) {
    if (error instanceof CommandFailure) return `${error.exit} ${error.message}`;
    throw error;
  }
}

test.each([
  { name: "gzip", bytes: [0x1f, 0x8b, 8, 0], want: "65 it is compressed; unpack it with gunzip" },
  {
    name: "bzip2, as used for pe-input files",
    bytes: [...Buffer.from("BZh91AY")],
    want: "65 it is compressed; unpack it with bunzip2",
  },
  { name: "UTF-16LE", bytes: [0xff, 0xfe, 0x3c, 0, 0xf6, 0], want: "accepted: <ö" },
  {
    name: "UTF-16BE",
    bytes: [0xfe, 0xff, 0, 0x3c, 0, 0xf6],
    want: "accepted: <ö",
  },
  {
    name: "truncated UTF-16",
    bytes: [0xff, 0xfe, 0x3c],
    want: "65 it has a UTF-16LE byte order mark, but is damaged or cut off",
  },
  {
    name: "NUL",
    bytes: [...Buffer.from("<cib>\n <a"), 0],
    want: "65 the byte 0x00 at line 2, column 4 is not valid UTF-8 text",
  },
  {
    name: "a Latin-1 byte after a valid character",
    bytes: [...Buffer.from("<é \u{FFFD}\n<K"), 0xf6, 0x6e],
    want: "65 the byte 0xf6 at line 2, column 3 is not valid UTF-8 text",
  },
  {
    name: "a truncated character",
    bytes: [...Buffer.from("<é").subarray(0, 2)],
    want: "65 the byte 0xc3 at line 1, column 2 is not valid UTF-8 text",
  },
  {
    name: "an invalid byte before a NUL",
    bytes: [0x61, 0xff, 0],
    want: "65 the byte 0xff at line 1, column 2 is not valid UTF-8 text",
  },
  {
    name: "valid text",
    bytes: [...Buffer.from("é\u{FFFD}\u{1f600}")],
    want: "accepted: é\u{FFFD}\u{1f600}",
  },
])("$name", async ({ bytes, want }) =>
  expect(await refusal(() => decodeText(Buffer.from(bytes)))).toBe(want),
);

const declaring = (encoding: string): Buffer =>
  Buffer.from(`<?xml version="1.0" encoding="${encoding}"?><cib é="">`, "latin1");

test.each(["ISO-8859-1", "windows-1252"])("honours the declared encoding %s", async (encoding) => {
  expect(await refusal(() => decodeText(declaring(encoding)))).toMatch(/^accepted: .*<cib é="">$/);
});

test("suggests iconv for an unsupported declared encoding", async () => {
  const refused = await refusal(() => decodeText(declaring("IBM1047")));
  expect(refused).toMatch(
    /^65 the byte 0xe9 at line 1, column 46 .* convert it with iconv -f IBM1047 -t UTF-8, and update the declaration$/,
  );
});

test("stops reading an endless input at 64 MiB", async () => {
  let read = 0;
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (;;) {
      read += 2 ** 20;
      yield new Uint8Array(2 ** 20);
    }
  }
  expect(await refusal(() => readText(endless()))).toBe(
    "65 it exceeds the CIB size limit of 64 MiB",
  );
  expect(read).toBe(65 * 2 ** 20);
});

test("decodes multi-byte characters that span chunk boundaries", () => {
  const text = 'é\u{1f600}€<a b="1"/>'.repeat(60_000); // characters of 1 to 4 bytes
  expect(decodeText(Buffer.from(text)) === text).toBe(true);
});
