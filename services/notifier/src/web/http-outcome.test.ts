import { expect, test } from "vitest";
import { httpOutcome } from "./http-outcome.ts";

test.each([
  { want: "delivered", statuses: [200, 202, 204, 299] },
  { want: "refused", statuses: [400, 409, 413, 414, 415, 422, 431] },
  { want: "failed", statuses: [408, 425, 429, 500, 502, 503, 504] },
  { want: "gone", statuses: [410] },
  { want: "misconfigured", statuses: [301, 302, 307, 401, 403, 404, 405] },
])("$want: $statuses", ({ want, statuses }) => {
  const kinds = statuses.map((status) => httpOutcome({ status, retryAfter: null }, 0).kind);
  expect(kinds).toEqual(statuses.map(() => want));
});

const NOW = Date.UTC(2026, 0, 31, 12);

test.each([
  { retryAfter: "3600", want: 3_600_000 },
  { retryAfter: "Sat, 31 Jan 2026 12:01:00 GMT", want: 60_000 },
  { retryAfter: "Sat, 31 Jan 2026 11:00:00 GMT", want: undefined },
  { retryAfter: "soon", want: undefined },
  { retryAfter: "-5", want: undefined },
  { retryAfter: null, want: undefined },
])("Retry-After: $retryAfter", ({ retryAfter, want }) => {
  const waits = [429, 503].map((status) => httpOutcome({ status, retryAfter }, NOW));
  expect(waits.map((outcome) => "retryAfterMs" in outcome && outcome.retryAfterMs)).toEqual(
    waits.map(() => want ?? false),
  );
});
