import { CREATED_POSTGRESQL } from "../../databases/sql-servers.ts";
import { testSteps } from "./run-steps.ts";

testSteps(CREATED_POSTGRESQL, {
  extra: [
    "rebalancing",
    "slots",
    "set-restart",
    "recopy",
    "add-node",
    "remove-node",
    "restore",
    "full-disk",
    "rewind-power",
  ],
});
