/** The package has no types, and the published ones lack the option `xml`. */
declare module "html-encoding-sniffer" {
  /** Returns the name of the encoding, from the WHATWG Encoding Standard. */
  export default function sniffEncoding(bytes: Uint8Array, options: { xml: boolean }): string;
}
