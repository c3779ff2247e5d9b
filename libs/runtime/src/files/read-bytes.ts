/**
 * Reads input files up to a size limit. The limit counts the bytes that arrive, because pipes and
 * devices report no size.
 */
import { closeSync, createReadStream, openSync, readSync } from "node:fs";
import { badInput } from "./bad-input.ts";

const [KIB, MIB] = [2 ** 10, 2 ** 20];

/** The default limit, far above any real configuration file, key or bundle of certificates. */
const BYTES_MAX = 4 * MIB;
const CHUNK_BYTES = 64 * KIB;

/**
 * Reads the file at a path, or a stream such as standard input.
 * @throws BadInput if there are more than `bytesMax` bytes. System errors propagate.
 */
export async function readBytes(
  source: string | AsyncIterable<Uint8Array>,
  bytesMax: number = BYTES_MAX,
): Promise<Buffer> {
  const chunks = new Chunks(bytesMax);
  for await (const chunk of typeof source === "string" ? createReadStream(source) : source)
    chunks.add(chunk as Uint8Array);
  return chunks.joined();
}

/** Like `readBytes`, but blocks. */
export function readBytesSync(path: string, bytesMax: number = BYTES_MAX): Buffer {
  const chunks = new Chunks(bytesMax);
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  const file = openSync(path, "r");
  try {
    for (let size = readSync(file, buffer); size > 0; size = readSync(file, buffer))
      chunks.add(Buffer.copyBytesFrom(buffer, 0, size));
  } finally {
    closeSync(file);
  }
  return chunks.joined();
}

class Chunks {
  readonly #all: Uint8Array[] = [];
  readonly #bytesMax: number;
  #size = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  add(chunk: Uint8Array): void {
    this.#size += chunk.length;
    if (this.#size > this.#bytesMax) {
      const limit = sizeText(this.#bytesMax);
      throw badInput("EFBIG", `is larger than the limit of ${limit}; is it the right file?`);
    }
    this.#all.push(chunk);
  }

  joined(): Buffer {
    return Buffer.concat(this.#all, this.#size);
  }
}

function sizeText(bytes: number): string {
  return bytes % MIB === 0 ? `${bytes / MIB} MiB` : `${bytes / KIB} KiB`;
}
