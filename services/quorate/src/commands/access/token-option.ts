/** The option `--token` of `join` and `login`. */
import { type Cli, CommandFailure, EXIT, readSecretInput } from "@quorate/cli";

/** With `-`, the token is typed or piped in, so that the process list does not show it. */
export async function tokenOf(cli: Cli, option: string): Promise<string> {
  if (option !== "-") return option.trim();
  const token = (await readSecretInput(cli.environment, "Token: ")).trim();
  if (token !== "") return token;
  throw new CommandFailure(EXIT.usage, "--token -: there is no token on standard input");
}
