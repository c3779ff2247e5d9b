/** `quorate fence accept-key`: trusts a fence device's new SSH host key on all nodes. */
import { type Cli, CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { retryStale } from "@quorate/core";
import {
  HOST_KEYS_DOCUMENT,
  allFenceDevices,
  formatHostKeys,
  hostKeyAddress,
  isFingerprint,
  parseHostKeys,
  withAcceptedKey,
} from "@quorate/fencing-gateway";

export async function acceptHostKey(cli: Cli, id: string, key: string): Promise<number> {
  if (!isFingerprint(key)) {
    const expected = "SHA256: and 43 characters, as `quorate health` and `ssh-keygen -l` print it";
    throw new CommandFailure(EXIT.usage, `${key} is not a fingerprint. Expected ${expected}`);
  }
  const client = await cli.client();
  const device = allFenceDevices((await fetchCib(client)).root).find((one) => one.id === id);
  if (device === undefined)
    throw new CommandFailure(EXIT.notFound, `no fence device ${id}. See \`quorate fence list\``);
  const address = hostKeyAddress(device);
  if (address === null) {
    const why = device.parameters["hostkey"]
      ? "its parameter hostkey decides. Change that parameter"
      : `${device.agent} is not one of the built-in SSH drivers`;
    throw new CommandFailure(EXIT.usage, `${id} learns no host key: ${why}`);
  }
  await retryStale(async () => {
    const { version: expected = 0, text: old } =
      (await client.getDocument(HOST_KEYS_DOCUMENT)) ?? {};
    const keys = new Map(parseHostKeys(old));
    const text = formatHostKeys(keys.set(address, withAcceptedKey(keys.get(address), key)));
    await client.putDocument({
      name: HOST_KEYS_DOCUMENT,
      expected,
      text,
      by: cli.environment.user,
    });
  });
  cli.print(`All nodes now trust ${key} at ${address}. To test it: quorate fence rehearse`);
  return EXIT.ok;
}
