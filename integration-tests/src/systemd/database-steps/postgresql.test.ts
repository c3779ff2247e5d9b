import { POSTGRESQL } from "../../databases/sql-servers.ts";
import { testSteps } from "./run-steps.ts";

testSteps(POSTGRESQL, ["rebalancing", "slots"]);
