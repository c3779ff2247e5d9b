import { MARIADB } from "../../databases/sql-servers.ts";
import { testSteps } from "./run-steps.ts";

testSteps(MARIADB, ["switchover", "events"]);
