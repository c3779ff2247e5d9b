/** Loaded into a child process before its program, to give it the clock of stepped-clock.ts. */
import { fstatSync, openSync } from "node:fs";

const clock = openSync(process.env["STEPPED_CLOCK_FILE"]!, "r");
performance.now = () => fstatSync(clock).size;
// Answer from a timer, so that the timers that were due and the pending I/O have been handled
process.on("message", () => setTimeout(() => process.send!("pong")));
