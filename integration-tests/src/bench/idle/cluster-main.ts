/** The process of one cluster, in private namespaces. */
import { serveCalls } from "../private-process.ts";
import { startMeasurements } from "./measurements.ts";

serveCalls(startMeasurements);
