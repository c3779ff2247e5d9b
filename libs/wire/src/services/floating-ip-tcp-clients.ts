/**
 * Converts the lists of TCP clients of a floating IP address, which executors exchange, to and from
 * protobuf.
 */
import { AddressClientsProto, type TcpClientProto } from "../gen/quorate/executor/v1/executor.ts";
import { count32, decodeWire, encodeWire, fieldsOf, invalid } from "../wire-field.ts";

/**
 * The TCP clients of one floating IP address. All IP addresses are hex-encoded, from 4 or 16 bytes.
 */
export interface AddressClients {
  readonly address: string;
  readonly clients: readonly TcpClient[];
}

export interface TcpClient {
  readonly address: string;
  readonly port: number;
  readonly serverPort: number;
}

const inClients = fieldsOf("AddressClients");
const inClient = fieldsOf("TcpClient");

export function encodeAddressClients({ address, clients }: AddressClients): Uint8Array {
  const proto = { address: bytesOf(address), clients: clients.map(clientToProto) };
  return encodeWire("AddressClients", AddressClientsProto, proto);
}

export function decodeAddressClients(bytes: Uint8Array): AddressClients {
  const proto = decodeWire("AddressClients", AddressClientsProto, bytes);
  return {
    address: digitsOf(proto.address, inClients("address")),
    clients: proto.clients.map(clientFromProto),
  };
}

function clientToProto({ address, port, serverPort }: TcpClient): TcpClientProto {
  return {
    address: bytesOf(address),
    port: count32(port, inClient("port")),
    serverPort: count32(serverPort, inClient("server_port")),
  };
}

function clientFromProto({ address, port, serverPort }: TcpClientProto): TcpClient {
  return { address: digitsOf(address, inClient("address")), port, serverPort };
}

function bytesOf(digits: string): Uint8Array {
  return Uint8Array.from(Buffer.from(digits, "hex"));
}

function digitsOf(bytes: Uint8Array, at: ReturnType<typeof inClient>): string {
  if (bytes.length !== 4 && bytes.length !== 16) throw invalid(at, "has neither 4 nor 16 bytes");
  return Buffer.from(bytes).toString("hex");
}
