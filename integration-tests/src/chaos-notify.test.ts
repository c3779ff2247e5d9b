// Skipped unless `npm run chaos:notify` starts it
import { CHAOS_NOTIFY } from "./chaos-notify/workload.ts";
import { testWorkload } from "./workloads/runner.ts";

testWorkload(CHAOS_NOTIFY);
