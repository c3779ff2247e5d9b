/** The note in `quorate status` that recommends `pause-tolerance` on a virtualized node. */
import { type Cib, clusterOption } from "@quorate/cib";
import { type Platform, pauseAdvice } from "@quorate/health";

/**
 * Returns a function that gives the `pause-tolerance` advice for a CIB. The function gives no
 * advice until the platform has been detected.
 */
export function createPauseNotes(
  node: string,
  detection: Promise<Platform>,
): (cib: Cib) => readonly string[] {
  let notes: readonly string[] = [];
  void detection.then((platform) => {
    const advice = pauseAdvice(node, platform);
    notes = advice === null ? [] : [`${advice.text}. Run ${advice.remedy}`];
  });
  return (cib) => (clusterOption(cib, "pause-tolerance") === null ? notes : []);
}
