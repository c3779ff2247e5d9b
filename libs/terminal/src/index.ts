export { textOfLines, visibleLine, visibleText } from "./control-characters.ts";
export { countText, issueLine, plural } from "./format-issue.ts";
export { LOCAL_TIMES, localMomentText, localTimeText, spanText } from "./format-time.ts";
export type { MomentText, TimeText, Times } from "./format-time.ts";
export {
  alarmLine,
  bullet,
  bulletList,
  displayWidth,
  foldText,
  labelled,
  labelledAdvice,
  section,
  wrap,
} from "./layout.ts";
