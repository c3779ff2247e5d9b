/** How good a state is. The page shows each tone as both a colour and a shape. */
export type Tone = "ok" | "busy" | "off" | "warning" | "critical";

export interface Condition {
  readonly label: string;
  readonly tone: Tone;
}
