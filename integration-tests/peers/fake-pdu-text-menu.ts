/**
 * Emulates the terminal menus of PDUs that are controlled over SSH. Usage: `fake-pdu-text-menu.ts KIND
 * FILE`. FILE has one outlet per line: `NUMBER NAME ON|OFF`. KIND is `apc` (menu), `apc-cli` or
 * `baytech`. With the suffix `-stuck` it reports success but switches nothing; with `-mute` it
 * prints nothing after the first prompt.
 */
import { readFileSync, writeFileSync } from "node:fs";

export interface MenuOutlet {
  readonly number: string;
  readonly name: string;
  readonly isOn: boolean;
}

export interface PowerMenu {
  readonly kind: "apc" | "apc-cli" | "baytech";
  readonly outlets: () => readonly MenuOutlet[];
  readonly turn: (number: string, on: boolean) => void;
  readonly say: (text: string) => void;
  readonly end: () => void;
}

/** Prints the first prompt, and returns a function that handles keystrokes. */
export function openPowerMenu(menu: PowerMenu): (keys: string) => void {
  const say = (text: string): void => menu.say(text.replaceAll("\n", "\r\n"));
  const drives = { apc: apcMenu, "apc-cli": commandLine, baytech };
  const drive = drives[menu.kind]({ ...menu, say });
  let typed = "";
  let last = "";
  return (keys) => {
    for (const key of keys) {
      const isRest = last === "\r" && key === "\n"; // CR LF ends only one line
      last = key;
      if (isRest) continue;
      if (key !== "\r" && key !== "\n" && key !== TO_MAIN_MENU) typed += key;
      else {
        const answer = key === TO_MAIN_MENU ? key : typed;
        typed = "";
        drive(answer);
      }
    }
  };
}

const TO_MAIN_MENU = "\u0003";

type Drive = (answer: string) => void;

/** Emulates APC's menu as a set of named screens, each with its text and its transitions. */
function apcMenu({ outlets, turn, say, end }: PowerMenu): Drive {
  let chosen = "";
  let order = "";
  const screens: Readonly<Record<string, Screen>> = {
    main: {
      text: () =>
        "\n------- Control Console ------\n\n     1- Device Manager\n     2- Network\n     3- System\n     4- Logout\n\n> ",
      next: (answer) => ({ "1": "device", "4": "end" })[answer] ?? "main",
    },
    device: {
      text: () =>
        "\n------- Device Manager -------\n\n     1- Phase Management\n     2- Outlet Management\n     3- Power Supply Status\n\n     <ESC>- Back\n> ",
      next: (answer) => (answer === "2" ? "management" : "device"),
    },
    management: {
      text: () =>
        "\n------- Outlet Management -----\n\n     1- Outlet Control/Configuration\n     2- Outlet Restriction\n\n> ",
      next: (answer) => (answer === "1" ? "outlets" : "management"),
    },
    outlets: {
      text: () =>
        `\n------- Outlet Control/Configuration -----\n\n${outlets()
          .map(
            ({ number, name, isOn }) => `     ${number}- ${name.padEnd(24)} ${isOn ? "ON" : "OFF"}`,
          )
          .join("\n")}\n     Press <ENTER> to continue...`,
      next: () => "more",
    },
    more: {
      text: () =>
        "\n     9- Master Control/Configuration\n\n     <ESC>- Back, <ENTER>- Refresh\n> ",
      next: (answer) => {
        chosen = answer;
        return outlets().some(({ number }) => number === answer) ? "outlet" : "more";
      },
    },
    outlet: {
      text: () =>
        `\n------- ${chosen} -----\n\n     1- Control Outlet\n     2- Configure Outlet\n\n> `,
      next: (answer) => (answer === "1" ? "control" : "outlet"),
    },
    control: {
      text: () =>
        "\n------- Control Outlet -----\n\n     1- Immediate On\n     2- Immediate Off\n     3- Immediate Reboot\n     4- Delayed On\n\n> ",
      next: (answer) => {
        order = answer;
        return ["1", "2"].includes(answer) ? "sure" : "control";
      },
    },
    sure: {
      text: () => "\n     Enter 'YES' to continue or <ENTER> to cancel : ",
      next: (answer) => {
        if (answer !== "YES") return "control";
        turn(chosen, order === "1");
        return "issued";
      },
    },
    issued: {
      text: () => "\n     Command successfully issued.\n\n     Press <ENTER> to continue...",
      next: () => "control",
    },
  };
  let screen = "main";
  say(screens[screen]!.text());
  return (answer) => {
    screen = answer === TO_MAIN_MENU ? "main" : screens[screen]!.next(answer);
    if (screen === "end") end();
    else say(screens[screen]!.text());
  };
}

interface Screen {
  readonly text: () => string;
  readonly next: (answer: string) => string;
}

function commandLine({ outlets, turn, say, end }: PowerMenu): Drive {
  say("American Power Conversion    Network Management Card AOS    v6.0.6\n\napc>");
  return (answer) => {
    const [word = "", number = ""] = answer.split(" ");
    if (word === "exit") return end();
    const isKnown = outlets().some((outlet) => outlet.number === number);
    const rows = outlets().map(
      ({ number: n, name, isOn }) => ` ${n}: ${name}: ${isOn ? "On" : "Off"}\n`,
    );
    if (word === "olStatus") say(`E000: Success\n${rows.join("")}`);
    else if (!["olOn", "olOff"].includes(word)) say("E101: Command Not Found\n");
    else if (!isKnown) say("E102: Parameter Error\n");
    else {
      turn(number, word === "olOn");
      say("E000: Success\n");
    }
    say("\napc>");
  };
}

function baytech({ outlets, turn, say, end }: PowerMenu): Drive {
  let strip = "";
  let asked = "";
  say("\nEnter Request : ");
  return (answer) => {
    if (strip === "") {
      if (answer === "T") return end();
      strip = answer;
    } else if (/^y$/i.test(answer) && asked !== "") {
      const [word = "", number = ""] = asked.split(" ");
      asked = "";
      turn(number, /^on$/i.test(word));
    } else if (/^(?:on|off) /i.test(answer)) {
      asked = answer;
      return say(`\nTurn ${answer} (Y/N)? `);
    } else if (/^status$/i.test(answer)) {
      const rows = outlets().map(
        ({ number, name, isOn }) => ` ${number})...${name.padEnd(16)}: ${isOn ? "On" : "Off"}`,
      );
      say(`\n${rows.join("\n")}\n`);
    }
    say("\nRPC-28A>");
  };
}

function main([kind = "", file = ""]: readonly string[]): void {
  const isStuck = kind.endsWith("-stuck");
  const isMute = kind.endsWith("-mute");
  const outlets = (): readonly MenuOutlet[] =>
    readFileSync(file, "utf8")
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => {
        const [number = "", name = "", state = ""] = line.split(" ");
        return { number, name, isOn: state === "ON" };
      });
  const type = openPowerMenu({
    kind: kind.replace(/-(?:stuck|mute)$/, "") as PowerMenu["kind"],
    outlets,
    turn(number, on) {
      if (isStuck) return;
      const after = outlets().map((one) => (one.number === number ? { ...one, isOn: on } : one));
      const lines = after.map(
        ({ number: n, name, isOn }) => `${n} ${name} ${isOn ? "ON" : "OFF"}\n`,
      );
      writeFileSync(file, lines.join(""));
    },
    say: (text) => void process.stdout.write(text),
    end: () => process.exit(0),
  });
  // As on a real device, treat control characters as keys and not as signals
  if (process.stdin.isTTY) process.stdin.setRawMode(true);
  process.stdin.on("data", (part: Buffer) => {
    if (!isMute) type(part.toString("latin1"));
  });
}

if (import.meta.main) main(process.argv.slice(2));
