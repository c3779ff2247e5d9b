/** The time of day in a time zone, also when its clocks change. */
import { type LocalClock, WEEKDAYS } from "@quorate/notifier";

/** `timeZone`: such as `Europe/Berlin`; absent: that of the machine. */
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
