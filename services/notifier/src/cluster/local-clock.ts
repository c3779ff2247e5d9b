/** Converts timestamps to local weekday and time of day, including daylight saving time. */
import { type LocalClock, WEEKDAYS } from "@quorate/notifier";

/** `timeZone` is an IANA name such as `Europe/Berlin`. It defaults to the machine's time zone. */
export function localClock(timeZone: string | undefined): LocalClock {
  const format = new Intl.DateTimeFormat("en-GB", {
    hourCycle: "h23",
    weekday: "short",
    hour: "numeric",
    minute: "numeric",
    ...(timeZone === undefined ? {} : { timeZone }),
  });
  return (atMs) => {
    const parts = new Map(format.formatToParts(atMs).map(({ type, value }) => [type, value]));
    const name = (parts.get("weekday") ?? "").toLowerCase();
    const day = WEEKDAYS.find((one) => one === name) ?? "sun";
    return { day, minute: Number(parts.get("hour")) * 60 + Number(parts.get("minute")) };
  };
}
