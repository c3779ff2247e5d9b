/**
 * Drives Baytech RPC power strips over SSH. A strip takes commands at its own prompt (`RPC-28A>`),
 * which may be behind the menu of a management module (`Enter Request`) or of an RPC-3. A plug is
 * an outlet number or `strip:outlet`. Only a real command would show whether a login may switch.
 */
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import { Timer, sleep } from "@quorate/runtime/timer";
import type { Terminal } from "../ssh/ssh-terminal.ts";
import { outletsOf, switchOf } from "./apc-outlets.ts";
import { errorIn, readBaytechOutlets } from "./baytech-screens.ts";
import { commandResult, done, listResult, statusResult, unsupportedAction } from "./outlet-rows.ts";
import { ENTER, isConfiguredPrompt, lastLine } from "./terminal-text.ts";

const MODULE_MENU = /Enter Request/i;
const STRIP_MENU = /^Enter Selection>$/i;
const OUTLET_CONTROL = /(\d+)\)\.+Outlet Control/i;
const PROMPT = /^RPC[^>]*>$/i;
const QUESTION = /Y\/N/i;
/** After this time without output, the strip has finished or is waiting for an empty line. */
const SILENCE_MS_MIN = 300;
/** A strip that was slow to answer gets more time, up to this limit. */
const SILENCE_MS_MAX = 2_000;
const SILENCE_PER_ANSWER_TIME = 1.5;

export async function driveBaytech(terminal: Terminal, run: DeviceRun): Promise<DeviceResult> {
  const { actionName } = run;
  const strip = new Strip(terminal, run);
  const first = await terminal.read((screen) => strip.isAtPrompt(screen) || isAtMenu(screen));
  if (actionName === "monitor") {
    if (MODULE_MENU.test(lastLine(first))) terminal.send(`T${ENTER}`);
    return done("answers");
  }
  const outlets = outletsOf(run) ?? [];
  // A command without an outlet number would apply to every outlet.
  const named = outlets.find((outlet) => outlet.kind === "name");
  if (named !== undefined) {
    const detail = `no outlet ${named.name}: this device takes only outlet numbers`;
    return { kind: "failed", detail };
  }
  const number = switchOf(run);
  if (!number.ok) return { kind: "failed", detail: number.error };
  if (!(await strip.select(number.value, first)))
    return { kind: "failed", detail: `no strip ${number.value}` };
  switch (actionName) {
    case "on":
    case "off": {
      const numbers = outlets.flatMap((outlet) => (outlet.kind === "number" ? outlet.outlet : []));
      return commandResult(numbers, (outlet) => strip.command(`${actionName} ${outlet}`));
    }
    case "status":
      return statusResult(readBaytechOutlets(await strip.execute("status")), outlets);
    case "list":
      return listResult(readBaytechOutlets(await strip.execute("status")));
    default:
      return unsupportedAction(actionName);
  }
}

function isAtMenu(screen: string): boolean {
  const line = lastLine(screen);
  return MODULE_MENU.test(line) || STRIP_MENU.test(line);
}

class Strip {
  readonly #terminal: Terminal;
  readonly #run: DeviceRun;
  #silenceMs = SILENCE_MS_MIN;

  constructor(terminal: Terminal, run: DeviceRun) {
    this.#terminal = terminal;
    this.#run = run;
  }

  isAtPrompt(screen: string): boolean {
    const line = lastLine(screen);
    return PROMPT.test(line) || (isConfiguredPrompt(line, this.#run) && !isAtMenu(screen));
  }

  /** Goes from the first screen to the strip's prompt. Returns false if there is no such strip. */
  async select(number: number, first: string): Promise<boolean> {
    let screen = first;
    if (MODULE_MENU.test(lastLine(screen))) screen = await this.#reachPrompt(String(number));
    else if (number !== 1) return false;
    const [, option] = OUTLET_CONTROL.exec(screen) ?? [];
    if (STRIP_MENU.test(lastLine(screen)) && option !== undefined)
      screen = await this.#reachPrompt(option);
    // Noise on the serial line would spoil the first command, so an empty line goes before it
    return this.isAtPrompt(screen) && this.isAtPrompt(await this.#reachPrompt(""));
  }

  /** Returns the reason for a refusal, or null. */
  async command(line: string): Promise<string | null> {
    const reply = await this.execute(line);
    return errorIn(QUESTION.test(lastLine(reply)) ? await this.execute("Y") : reply);
  }

  execute(line: string): Promise<string> {
    this.#terminal.send(`${line}${ENTER}`);
    return this.#terminal.read(
      (screen) => this.isAtPrompt(screen) || QUESTION.test(lastLine(screen)),
    );
  }

  /** Sends the line, and then an empty line after each silence. The run's timeout bounds this. */
  async #reachPrompt(line: string): Promise<string> {
    const terminal = this.#terminal;
    let hasRepeated = false;
    const silence = new Timer(() => {
      hasRepeated = true;
      terminal.send(ENTER);
      silence.restart();
    }, this.#silenceMs);
    const sentMs = performance.now();
    terminal.send(`${line}${ENTER}`);
    const screen = await terminal
      .read((output) => {
        silence.restart();
        return this.isAtPrompt(output) || isAtMenu(output);
      })
      .finally(() => silence.cancel());
    if (!hasRepeated) return screen;
    // A slow strip answers each of those lines. Such a prompt must not pass for the next reply.
    const answerMs = performance.now() - sentMs;
    this.#silenceMs = Math.min(Math.ceil(answerMs * SILENCE_PER_ANSWER_TIME), SILENCE_MS_MAX);
    await this.#awaitSilence();
    return screen;
  }

  async #awaitSilence(): Promise<void> {
    const output = (): Promise<string> => this.#terminal.read(() => true);
    let before: string;
    do {
      before = await output();
      await sleep(this.#silenceMs);
    } while ((await output()) !== before);
  }
}
