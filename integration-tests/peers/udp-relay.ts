/** A UDP relay between a client and a device that can drop or alter the device's replies. */
import { type Socket, createSocket } from "node:dgram";
import type { AddressInfo } from "node:net";

export interface UdpRelay {
  readonly port: number;
  close(): void;
}

export async function startUdpRelay(options: {
  /** Port of the device on 127.0.0.1. */
  readonly to: number;
  /**
   * Given the device's reply, returns the reply to deliver to the client, or null to drop the
   * reply. `packet` is the number of the request, counted from 1.
   */
  readonly answer: (content: Buffer, packet: number) => Buffer | null;
}): Promise<UdpRelay> {
  const front = await boundSocket();
  /** One upstream socket per client port, because the device replies to the sender's port. */
  const backs = new Map<number, Socket>();
  let packets = 0;
  front.on("message", (question, client) => {
    packets += 1;
    const packet = packets;
    const back = backs.get(client.port) ?? createSocket("udp4");
    backs.set(client.port, back);
    back.removeAllListeners("message").on("message", (content) => {
      const arrives = options.answer(content, packet);
      if (arrives !== null) front.send(arrives, client.port, client.address);
    });
    back.send(question, options.to, "127.0.0.1");
  });
  return {
    port: (front.address() as AddressInfo).port,
    close() {
      for (const socket of [front, ...backs.values()]) socket.close();
    },
  };
}

async function boundSocket(): Promise<Socket> {
  const socket = createSocket("udp4");
  await new Promise<void>((resolve, reject) => {
    socket.once("error", reject).bind(0, "127.0.0.1", resolve);
  });
  return socket;
}
