// Skipped unless `npm run chaos` starts it
import { CHAOS } from "./chaos/workload.ts";
import { testWorkload } from "./workloads/runner.ts";

testWorkload(CHAOS);
