/** Answers one question of `quorate database`, which the policy-engine passes on standard input. */
import { text } from "node:stream/consumers";
import {
  LOCAL,
  OWNER,
  type Performers,
  type Questions,
  type Server,
  performCall,
} from "@quorate/database";
import { accountsFor, ownedFiles } from "../owned-files.ts";
import { surveyMachine } from "./machine-survey.ts";
import { surveyPlace } from "./place-survey.ts";
import { reloadSettings, trySettings } from "./settings.ts";
import { surveySource } from "./source-survey.ts";

/** Leaves time to report, before the policy-engine ends this process. */
const LIMIT_MS = 55_000;

export async function inspectMain(): Promise<number> {
  const { request } = JSON.parse(await text(process.stdin)) as { readonly request: string };
  const { name, question } = JSON.parse(request) as {
    readonly name: string;
    readonly question: { readonly server?: Server };
  };
  const accounts = await accountsFor(
    question.server?.owner ?? OWNER,
    AbortSignal.timeout(LIMIT_MS),
  );
  const answers: Performers<Questions> = {
    machine: ({ probed }) => surveyMachine(accounts, probed),
    source: ({ server }) => surveySource(accounts, server),
    place: ({ server, files }) => surveyPlace(accounts, server, files),
    trial: ({ server, files }) => trySettings(accounts.owner, server, files),
    reload: (asked) => reloadSettings(accounts.owner, asked),
    async acceptDisk({ server }) {
      const files = ownedFiles(accounts);
      const disk = await files.diskOf(server.dataDirectory);
      await files.write(`${server.configDirectory}/${LOCAL.disk}`, `${disk}\n`);
      return null;
    },
  };
  if (!Object.hasOwn(answers, name)) throw new Error(`this version cannot answer ${name}`);
  process.stdout.write(JSON.stringify(await performCall(answers, { name, args: [question] })));
  return 0;
}
