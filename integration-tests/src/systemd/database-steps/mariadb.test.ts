import { MARIADB } from "../../databases/sql-servers.ts";
import { testSteps } from "./run-steps.ts";

testSteps(MARIADB, {
  times: {
    "cut-off": 2,
    "primary-power": 2,
    "promotion-power": 2,
    "best-last": 2,
    "changed-parameter": 1,
    "replaced-node": 1,
    "fresh-copy": 1,
  },
  extra: ["switchover", "events"],
});
