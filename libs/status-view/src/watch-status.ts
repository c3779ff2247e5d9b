/**
 * The status as a screen that stays: drawn at every event and at every interval, also through lost
 * connections, until Ctrl-C. A terminal gets its former content back afterwards; anything else gets
 * one status after the other.
 */
import type { QuorateClient } from "@quorate/client";
import { type QuorateError, isQuorateError } from "@quorate/core";
import { fetchView } from "./fetch-status.ts";
import { type CliEnvironment, columnsOf, newKeysText } from "@quorate/cli";
import { LOCAL_TIMES, alarmLine, foldText, localTimeText } from "@quorate/terminal";
import { hasColours, paintStatus } from "./status-colours.ts";
import { renderStatus } from "./render-status.ts";

interface WatchPlace {
  readonly client: QuorateClient;
  readonly environment: CliEnvironment;
  /** For the text about a lost connection. */
  readonly address: string;
  readonly intervalMs: number;
}

export interface WatchOptions extends WatchPlace {
  readonly inactive: boolean;
}

/** What one look at the cluster gave. */
export interface Seen {
  readonly text: string;
  readonly atMs: number;
}

export interface ScreenOptions extends WatchPlace {
  readonly look: () => Promise<Seen>;
  /** The command that prints all of it once. */
  readonly printer: string;
  /** Folds the text for so many columns. Default: without colours. */
  readonly fold?: (text: string, columns: number) => string;
}

/** Events come in bursts; one status after the burst says as much as one after each. */
const SETTLE_MS = 100;
/** While there is no connection it is tried this often, or at the interval if that is shorter. */
const RETRY_MS = 1_000;

/** Resolves after an interrupt, with the terminal as it was. */
export async function watchStatus({ inactive, ...place }: WatchOptions): Promise<void> {
  const look = async (): Promise<Seen> => {
    const { status, moves } = await fetchView(place.client);
    const text = renderStatus(status, { inactive, moves, ...LOCAL_TIMES });
    return { text, atMs: status.atMs };
  };
  const { env, isTerminal } = place.environment;
  const colours = hasColours(env, isTerminal) ? { fold: paintStatus } : {};
  await watchScreen({ ...place, ...colours, look, printer: "quorate status -1" });
}

/** The same for any text about the cluster. */
export async function watchScreen(options: ScreenOptions): Promise<void> {
  const screen = openScreen(options);
  try {
    await drawUntilInterrupt(options, screen);
  } finally {
    screen.close();
  }
}

async function drawUntilInterrupt(options: ScreenOptions, screen: Screen): Promise<void> {
  const bell = createBell();
  const stream = options.client.followEvents({ live: true, onEvent: bell.ring, onError: () => {} });
  const forget = options.environment.onInterrupt(bell.stop);
  try {
    await drawAgain(options, screen, bell);
  } finally {
    forget();
    stream.close();
  }
}

async function drawAgain(
  { environment, address, intervalMs, look }: ScreenOptions,
  screen: Screen,
  bell: Bell,
): Promise<void> {
  let last: Seen | null = null;
  let wasLost = false;
  while (!bell.isStopped()) {
    bell.reset();
    const read = await Promise.race([tryToLook(look), bell.stopped]);
    if (read === null) break;
    last = read.seen ?? last;
    const isLost = read.error !== null;
    if (
      read.error !== null &&
      (await isFinal(read.error, { isNew: !wasLost, address, environment }))
    )
      throw read.error;
    // A terminal shows the old status under the notice; in a file it would only stand there again
    // and again.
    if (environment.isTerminal || !isLost || !wasLost)
      screen.draw(
        screenText({
          last: isLost && !environment.isTerminal ? null : last,
          error: read.error,
          address,
        }),
      );
    wasLost = isLost;
    if (isLost) await bell.wait(Math.min(intervalMs, RETRY_MS), { wakes: false });
    else if (await bell.wait(intervalMs, { wakes: true }))
      await bell.wait(SETTLE_MS, { wakes: false });
  }
}

/** Waits that an event may end early and an interrupt always does. */
interface Bell {
  ring(this: void): void;
  stop(this: void): void;
  reset(): void;
  isStopped(): boolean;
  /** Resolves with null at the interrupt. */
  readonly stopped: Promise<null>;
  /** True when an event rang since `reset`. */
  wait(ms: number, options: { readonly wakes: boolean }): Promise<boolean>;
}

function createBell(): Bell {
  let rung = false;
  let over = false;
  let wake = (): void => {};
  let finish = (): void => {};
  const stopped = new Promise<null>((resolve) => {
    finish = () => resolve(null);
  });
  return {
    ring() {
      rung = true;
      wake();
    },
    stop() {
      over = true;
      finish();
      wake();
    },
    reset() {
      rung = false;
    },
    isStopped: () => over,
    stopped,
    wait: (ms, { wakes }) =>
      new Promise((resolve) => {
        const end = (): void => {
          clearTimeout(timer);
          wake = () => {};
          resolve(rung);
        };
        const timer = setTimeout(end, ms);
        wake = () => {
          if (over || (wakes && rung)) end();
        };
        wake();
      }),
  };
}

/** Who has lost his rights, or knows only the old keys of the cluster, waits in vain. */
async function isFinal(
  { code }: QuorateError,
  {
    isNew,
    address,
    environment,
  }: Pick<WatchPlace, "address" | "environment"> & { readonly isNew: boolean },
): Promise<boolean> {
  if (code === "QUORATE_FORBIDDEN") return true;
  return (
    isNew &&
    code === "QUORATE_DISCONNECTED" &&
    (await newKeysText(address, environment.env)) !== null
  );
}

/** An error of the connection is shown, not thrown: the cluster may come back. */
async function tryToLook(
  look: ScreenOptions["look"],
): Promise<{ seen: Seen | null; error: QuorateError | null }> {
  try {
    return { seen: await look(), error: null };
  } catch (error) {
    if (isQuorateError(error)) return { seen: null, error };
    throw error;
  }
}

interface ScreenContent {
  readonly last: Seen | null;
  readonly error: QuorateError | null;
  readonly address: string;
}

/** What is old says so. */
function screenText({ last, error, address }: ScreenContent): string {
  const status = last === null ? "" : last.text;
  if (error === null) return status;
  const age = last === null ? "" : ` What follows is OLD: it is from ${localTimeText(last.atMs)}.`;
  const notice = alarmLine(0, `No answer from ${address} (${error.code}); trying again.${age}`);
  return [notice, "", status].join("\n");
}

interface Screen {
  draw(text: string): void;
  close(): void;
}

const ALTERNATE_ON = "\u001B[?1049h\u001B[?25l";
const ALTERNATE_OFF = "\u001B[?25h\u001B[?1049l";
const HOME = "\u001B[H";
const CLEAR_LINE = "\u001B[K";
const CLEAR_BELOW = "\u001B[J";

/** Draws over the old text line by line, so that nothing flickers. */
function openScreen({
  environment,
  printer,
  fold = foldText,
}: Pick<ScreenOptions, "environment" | "fold" | "printer">): Screen {
  if (!environment.isTerminal)
    return { draw: (text) => environment.write(`${text}\n`), close() {} };
  environment.write(ALTERNATE_ON);
  return {
    draw(text) {
      const folded = fold(text, columnsOf(environment));
      const shown = fitRows(folded, environment.terminalRows(), printer);
      environment.write(HOME + shown.replaceAll("\n", `${CLEAR_LINE}\n`) + CLEAR_BELOW);
    },
    close: () => environment.write(ALTERNATE_OFF),
  };
}

/**
 * A text that is longer than the terminal would scroll its beginning, with the warnings, out of
 * sight.
 */
export function fitRows(text: string, rows: number, printer = "quorate status -1"): string {
  const lines = text.trimEnd().split("\n");
  if (lines.length < rows) return `${lines.join("\n")}\n`;
  const shown = Math.max(1, rows - 2);
  return `${lines.slice(0, shown).join("\n")}\n... ${lines.length - shown} more lines: enlarge the terminal, or use ${printer}\n`;
}
