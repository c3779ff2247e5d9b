/** The client whose outage the benchmark reports. */
import { get } from "node:http";
import { text } from "node:stream/consumers";
import { ADDRESS } from "../../systemd/machines/node-config-files.ts";
import { PAGE } from "../../systemd/machines/shared-disk.ts";

export const CLIENT_INTERVAL_MS = 20;
const ANSWER_MS = 1_000;

/**
 * Asks for the page until it arrives, and returns the wall-clock time of that. No request waits for
 * an earlier one, so a request that hangs does not lengthen the outage. With `awaitsGap`, only a
 * request that is sent after a failed one counts.
 */
export function awaitPage(timeoutMs: number, { awaitsGap = false } = {}): Promise<number> {
  let hasFailed = false;
  return new Promise((resolve, reject) => {
    const stop = (): void => {
      clearInterval(asking);
      clearTimeout(limit);
    };
    const ask = async (): Promise<void> => {
      const counts = hasFailed || !awaitsGap;
      const isServed = (await fetchPage()).includes(PAGE);
      hasFailed ||= !isServed;
      if (!isServed || !counts) return;
      stop();
      resolve(Date.now());
    };
    const asking = setInterval(() => void ask(), CLIENT_INTERVAL_MS);
    const limit = setTimeout(() => {
      stop();
      reject(new Error(`the client did not receive the page within ${timeoutMs} ms`));
    }, timeoutMs);
  });
}

/** Returns the response body, or "" if the request fails. */
function fetchPage(): Promise<string> {
  return new Promise((resolve) => {
    const options = { agent: false, signal: AbortSignal.timeout(ANSWER_MS) };
    const request = get(`http://${ADDRESS}/`, options, (response) =>
      resolve(text(response).catch(() => "")),
    );
    request.on("error", () => resolve(""));
  });
}
