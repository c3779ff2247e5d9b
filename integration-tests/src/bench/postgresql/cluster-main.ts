/** The process of one cluster, in private namespaces. */
import { serveCalls } from "../private-process.ts";
import { startTrials } from "./trials.ts";

serveCalls(startTrials);
