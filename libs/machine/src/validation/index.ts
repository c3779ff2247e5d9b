/** `@quorate/machine/validation`: loads less than the package's main entry. */
export { awaitsInterface } from "./awaited-interface.ts";
export { type SandboxedValidation, validateInSandbox } from "./validate-in-sandbox.ts";
