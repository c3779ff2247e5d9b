/** `@quorate/runtime/input`: reads users' files without loading the bus, store or logger modules. */
export { type BadInput, badInputText, isBadInput } from "./files/bad-input.ts";
export { decodeText } from "./files/decode-text.ts";
export { readBytes, readBytesSync } from "./files/read-bytes.ts";
export {
  LOCAL_SECRETS_DIRECTORY,
  type SecretReading,
  readNamedSecret,
  readResourceSecrets,
  secretDirectories,
  sharedSecretsDirectory,
} from "./files/secret-files.ts";
