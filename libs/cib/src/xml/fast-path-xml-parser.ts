/**
 * A fast parser for plain, machine-written documents: elements and attributes with ASCII names, and
 * no references, text, comments or declarations except the XML declaration. For any other document,
 * whether ill-formed or just unusual, the fast parser returns null and the full parser takes over.
 * A tree from the fast parser always equals the full parser's tree (the tests compare both).
 * Source: docs/internals/choices.md.
 */
import type { Place } from "@quorate/core";
import type { XmlElement } from "../types.ts";

export interface PlainLimits {
  readonly depthMax: number;
  readonly sizeMax: number;
}

/**
 * The attributes of the most recent element with a given name. The next element with that name
 * usually has the same attributes in the same order.
 */
interface Shape {
  readonly keys: readonly string[];
  /** The text that starts each attribute, from the leading space to the opening quote. */
  readonly openings: readonly string[];
  /**
   * The previous value of each attribute. Most values repeat, and a repeated value needs no scan
   * and no new string.
   */
  readonly values: string[];
  /**
   * The previous element's attribute object. Copying the object is cheaper than adding properties
   * one by one.
   */
  attributes: Readonly<Record<string, string>>;
}

/** An element whose end tag has not been read yet. `children` is set when the end tag is read. */
interface Open extends XmlElement {
  children: readonly XmlElement[];
}

/** Shared by all elements without children, which are the majority. */
const NO_CHILDREN: readonly XmlElement[] = [];

const DECLARATION =
  /^<\?xml version="1\.0"(?: encoding="[Uu][Tt][Ff]-8")?(?: standalone="(?:yes|no)")? ?\?>/;
const [TAB, FEED, RETURN, BLANK, QUOTE, SLASH, LESS, EQUALS, GREATER] = [
  0x09, 0x0a, 0x0d, 0x20, 0x22, 0x2f, 0x3c, 0x3d, 0x3e,
] as const;

/** Character class bits for ASCII characters, used in the `KIND` table. */
const NAME_START = 1,
  NAME = 2,
  VALUE = 4;
const KIND = Uint8Array.from({ length: 128 }, (_, code) => {
  const char = String.fromCharCode(code);
  return (
    (/[A-Za-z_]/.test(char) ? NAME_START : 0) |
    (/[\w.-]/.test(char) ? NAME : 0) |
    (code >= BLANK && code < 127 && !`"&<`.includes(char) ? VALUE : 0)
  );
});

/**
 * Returns the root element, or null if the text is not plain, exceeds a limit or is not
 * well-formed.
 */
export function readPlainXml(text: string, limits: PlainLimits): XmlElement | null {
  return new PlainReader(text, limits).read();
}

class PlainReader {
  readonly #text: string;
  readonly #limits: PlainLimits;
  readonly #open: Open[] = [];
  /** For each open element, the index in `#closed` at which its children start. */
  readonly #before: number[] = [];
  /**
   * Finished elements whose parent is still open. Collecting them here lets the parent get an array
   * of the exact size. An array grown with `push` reserves 16 spare slots, although most elements
   * have only one child.
   */
  readonly #closed: XmlElement[] = [];
  /** Interned names by hash. On a collision, the later name wins. */
  readonly #names: Map<number, string> = new Map();
  #at: number;
  #size = 0;
  #line = 1;
  #lineStart = 0;
  #feed: number;
  #root: XmlElement | null = null;
  readonly #shapes: Map<string, Shape> = new Map();
  /**
   * The first `#count` entries are the attributes of the current element. The arrays are reused
   * without clearing, so that they need not grow again.
   */
  readonly #keys: string[] = [];
  readonly #values: string[] = [];
  #count = 0;

  constructor(text: string, limits: PlainLimits) {
    this.#text = text;
    this.#limits = limits;
    this.#at = DECLARATION.exec(text)?.[0].length ?? 0;
    this.#feed = text.indexOf("\n");
  }

  read(): XmlElement | null {
    while (this.#root === null) {
      this.#passSpace();
      if (this.#code() !== LESS) return null;
      const going =
        this.#text.charCodeAt(this.#at + 1) === SLASH ? this.#readEnd() : this.#readStart();
      if (!going) return null;
    }
    this.#passSpace();
    return this.#at === this.#text.length ? this.#root : null;
  }

  #code(): number {
    return this.#text.charCodeAt(this.#at); // NaN at the end of the text
  }

  #passSpace(): boolean {
    const from = this.#at;
    for (
      let code = this.#code();
      code === BLANK || code === FEED || code === TAB || code === RETURN;
      code = this.#code()
    )
      this.#at += 1;
    return this.#at > from;
  }

  /** Reads a name and interns it, because names repeat often. Returns "" if there is no name. */
  #readName(): string {
    const text = this.#text;
    const from = this.#at;
    let code = text.charCodeAt(from);
    if (((KIND[code] ?? 0) & NAME_START) === 0) return "";
    let to = from;
    let hash = 0;
    for (; ((KIND[code] ?? 0) & NAME) !== 0; code = text.charCodeAt(to)) {
      hash = (Math.imul(hash, 31) + code) | 0;
      to += 1;
    }
    this.#at = to;
    const known = this.#names.get(hash);
    if (known !== undefined && known.length === to - from && text.startsWith(known, from))
      return known;
    const name = text.slice(from, to);
    this.#names.set(hash, name);
    return name;
  }

  #readStart(): boolean {
    const place = this.#place();
    this.#at += 1;
    const name = this.#readName();
    if (name === "" || this.#open.length >= this.#limits.depthMax) return false;
    this.#count = 0;
    const shape = this.#shapes.get(name);
    if (shape !== undefined && !this.#readExpected(shape)) return false;
    const expected = this.#count;
    let spaced = this.#passSpace();
    while (this.#code() !== SLASH && this.#code() !== GREATER) {
      if (!spaced || !this.#readAttribute()) return false;
      spaced = this.#passSpace();
    }
    const isAlike = expected === this.#count && expected === shape?.keys.length;
    const attributes = isAlike ? this.#copyOf(shape) : this.#attributesOf(name);
    if (attributes === null) return false;
    this.#size += 1 + this.#count;
    if (this.#size > this.#limits.sizeMax) return false;
    const element: Open = { name, attributes, children: NO_CHILDREN, place };
    const empty = this.#code() === SLASH;
    if (empty) this.#at += 1;
    if (this.#code() !== GREATER) return false;
    this.#at += 1;
    if (empty) this.#add(element);
    else {
      this.#open.push(element);
      this.#before.push(this.#closed.length);
    }
    return true;
  }

  /**
   * Reads attributes as long as their names match those of the previous element with the same tag
   * name. Returns false if a value needs the full parser.
   */
  #readExpected({ keys, openings, values }: Shape): boolean {
    const text = this.#text;
    for (let at = 0; at < keys.length; at += 1) {
      const opening = openings[at]!;
      if (!text.startsWith(opening, this.#at)) break;
      this.#at += opening.length;
      const last = values[at]!;
      const value = this.#isNext(last) ? last : this.#readValue();
      if (value === null) return false;
      this.#take(keys[at]!, value);
    }
    return true;
  }

  #readAttribute(): boolean {
    const text = this.#text;
    const key = this.#readName();
    if (
      key === "" ||
      text.charCodeAt(this.#at) !== EQUALS ||
      text.charCodeAt(this.#at + 1) !== QUOTE
    )
      return false;
    this.#at += 2;
    const value = this.#readValue();
    if (value === null) return false;
    this.#take(key, value);
    return true;
  }

  #take(key: string, value: string): void {
    this.#keys[this.#count] = key;
    this.#values[this.#count] = value;
    this.#count += 1;
    this.#at += value.length + 1;
  }

  /** True if the text at the current position is exactly this value followed by a quote. */
  #isNext(value: string): boolean {
    const text = this.#text;
    const at = this.#at;
    return text.charCodeAt(at + value.length) === QUOTE && text.startsWith(value, at);
  }

  /** Reads up to the closing quote. Returns null if the value needs the full parser. */
  #readValue(): string | null {
    const text = this.#text;
    const from = this.#at;
    let to = from;
    for (let code = text.charCodeAt(to); code !== QUOTE; code = text.charCodeAt(++to)) {
      if (code < 128 ? (KIND[code]! & VALUE) === 0 : !isWideValueCode(code)) return null;
    }
    return text.slice(from, to);
  }

  /**
   * Builds the current element's attribute object by copying the object cached in `shape`, which
   * has the same attribute names. Also updates `shape` with the new values.
   */
  #copyOf(shape: Shape): Record<string, string> {
    const attributes: Record<string, string> = { ...shape.attributes };
    for (let at = 0; at < this.#count; at += 1) {
      const value = this.#values[at]!;
      if (value === shape.values[at]) continue;
      attributes[shape.keys[at]!] = value;
      shape.values[at] = value;
    }
    shape.attributes = attributes;
    return attributes;
  }

  /**
   * Builds the attribute object and caches it for the next element with this name. Returns null if
   * an attribute name is duplicated or is a property of `Object.prototype`.
   */
  #attributesOf(element: string): Record<string, string> | null {
    const attributes: Record<string, string> = {};
    for (let at = 0; at < this.#count; at += 1) {
      const key = this.#keys[at]!;
      if (key in attributes) return null;
      attributes[key] = this.#values[at]!;
    }
    const keys = Object.keys(attributes);
    this.#shapes.set(element, {
      keys,
      openings: keys.map((key) => ` ${key}="`),
      values: Object.values(attributes),
      attributes,
    });
    return attributes;
  }

  #readEnd(): boolean {
    this.#at += 2;
    const name = this.#readName();
    this.#passSpace();
    const element = this.#open.pop();
    if (element === undefined || element.name !== name || this.#code() !== GREATER) return false;
    this.#at += 1;
    const before = this.#before.pop()!;
    if (before < this.#closed.length) element.children = this.#closed.splice(before);
    this.#add(element);
    return true;
  }

  #add(element: XmlElement): void {
    if (this.#open.length === 0) this.#root = element;
    else this.#closed.push(element);
  }

  /**
   * Returns the current line and column. Each call continues counting from the previous call, so
   * the text is scanned only once.
   */
  #place(): Place {
    while (this.#feed >= 0 && this.#feed < this.#at) {
      this.#line += 1;
      this.#lineStart = this.#feed + 1;
      this.#feed = this.#text.indexOf("\n", this.#lineStart);
    }
    return { line: this.#line, column: this.#at - this.#lineStart + 1 };
  }
}

/**
 * True for a non-ASCII code unit that the fast path accepts in a value. Control characters and
 * surrogates are left to the full parser.
 */
function isWideValueCode(code: number): boolean {
  return code < 0xd800 ? code >= 0xa0 : code >= 0xe000 && code <= 0xfffd;
}
