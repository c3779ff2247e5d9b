export { startConsole } from "./service.ts";
export type { PowerSwitch } from "./http/demo-routes.ts";
