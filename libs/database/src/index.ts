export type { PlannedStep, Work } from "./work.ts";
