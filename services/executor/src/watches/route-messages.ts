/** Decodes the kernel's messages about addresses and links. Source: netlink(7), rtnetlink(7). */
import { SocketAddress, isIP } from "node:net";
import { endianness } from "node:os";

export type RouteMessage =
  | { readonly kind: "added" | "removed"; readonly address: string; readonly link: number }
  | { readonly kind: "linkDown"; readonly link: number; readonly name: string };

/** RTMGRP_LINK, RTMGRP_IPV4_IFADDR and RTMGRP_IPV6_IFADDR. */
export const ROUTE_GROUPS: number = 0x1 | 0x10 | 0x100;

const TYPE = { newLink: 16, newAddress: 20, delAddress: 21, getAddress: 22 };
/** The sizes of nlmsghdr, ifaddrmsg, ifinfomsg and rtattr. */
const BYTES = { header: 16, address: 8, link: 16, attribute: 4 };
const [IFA_ADDRESS, IFA_LOCAL, IFLA_IFNAME] = [1, 2, 3];
const IFF_RUNNING = 0x40;
const NLM_F_REQUEST_DUMP = 0x301;
const IS_LITTLE = endianness() === "LE";

export function listAddressesRequest(): Buffer {
  const request = Buffer.alloc(BYTES.header + BYTES.address);
  const view = viewOf(request);
  view.setUint32(0, request.length, IS_LITTLE);
  view.setUint16(4, TYPE.getAddress, IS_LITTLE);
  view.setUint16(6, NLM_F_REQUEST_DUMP, IS_LITTLE);
  return request;
}

export function parseRouteMessages(datagram: Buffer): RouteMessage[] {
  const messages: RouteMessage[] = [];
  const view = viewOf(datagram);
  for (let at = 0; at + BYTES.header <= datagram.length;) {
    const length = view.getUint32(at, IS_LITTLE);
    if (length < BYTES.header) break;
    const body = datagram.subarray(at + BYTES.header, at + length);
    const message = parseBody(view.getUint16(at + 4, IS_LITTLE), body);
    if (message !== null) messages.push(message);
    at += aligned(length);
  }
  return messages;
}

/** Returns the address as the messages spell it, or null if the text is not an address. */
export function canonicalAddress(text: string): string | null {
  const version = isIP(text);
  if (version === 0) return null;
  return new SocketAddress({ address: text, family: version === 4 ? "ipv4" : "ipv6" }).address;
}

function parseBody(type: number, body: Buffer): RouteMessage | null {
  if (body.length < BYTES.link) return null;
  const view = viewOf(body);
  const link = view.getUint32(4, IS_LITTLE);
  if (type === TYPE.newLink) {
    if ((view.getUint32(8, IS_LITTLE) & IFF_RUNNING) !== 0) return null;
    const name = attributesOf(body.subarray(BYTES.link)).get(IFLA_IFNAME)?.toString() ?? "";
    return { kind: "linkDown", link, name: name.replace(/\0.*/s, "") };
  }
  if (type !== TYPE.newAddress && type !== TYPE.delAddress) return null;
  const attributes = attributesOf(body.subarray(BYTES.address));
  const address = addressOf(attributes.get(IFA_LOCAL) ?? attributes.get(IFA_ADDRESS));
  if (address === null) return null;
  return { kind: type === TYPE.newAddress ? "added" : "removed", address, link };
}

function attributesOf(bytes: Buffer): ReadonlyMap<number, Buffer> {
  const attributes = new Map<number, Buffer>();
  const view = viewOf(bytes);
  for (let at = 0; at + BYTES.attribute <= bytes.length;) {
    const length = view.getUint16(at, IS_LITTLE);
    if (length < BYTES.attribute) break;
    const value = bytes.subarray(at + BYTES.attribute, at + length);
    attributes.set(view.getUint16(at + 2, IS_LITTLE), value);
    at += aligned(length);
  }
  return attributes;
}

function addressOf(bytes: Buffer | undefined): string | null {
  if (bytes?.length === 4) return bytes.join(".");
  if (bytes?.length !== 16) return null;
  return canonicalAddress(bytes.toString("hex").replaceAll(/.{4}(?!$)/g, "$&:"));
}

function aligned(length: number): number {
  return Math.ceil(length / 4) * 4;
}

function viewOf({ buffer, byteOffset, byteLength }: Buffer): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}
