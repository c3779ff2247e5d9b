/**
 * Only a check can tell which devices and units a change names, and its thread cannot reach the nodes. So the
 * job ends early with a question, and runs again with the answers.
 */
import type { DocumentPair } from "@quorate/cib";
import { type DeviceReport, type NodeQuestion, questionAbout } from "@quorate/health";

export type OrQuestion<T> = { readonly result: T } | { readonly question: NodeQuestion };
/** Null in the first run of a job. */
export type Reports = readonly DeviceReport[] | null;

class DeviceQuestion extends Error {
  readonly question: NodeQuestion;

  constructor(question: NodeQuestion) {
    super("the nodes must be asked first");
    this.question = question;
  }
}

/** Runs in the thread. `check` calls `reportsFor` before it calls an agent. */
export async function checkOrAsk<T>(
  reports: Reports,
  check: (reportsFor: (change: DocumentPair) => readonly DeviceReport[]) => Promise<T>,
): Promise<OrQuestion<T>> {
  const reportsFor = (change: DocumentPair): readonly DeviceReport[] => {
    const question = reports === null ? questionAbout(change) : null;
    if (question !== null) throw new DeviceQuestion(question);
    return reports ?? [];
  };
  try {
    return { result: await check(reportsFor) };
  } catch (error) {
    if (error instanceof DeviceQuestion) return { question: error.question };
    throw error;
  }
}

export async function withDeviceReports<T>(
  findDevices: (question: NodeQuestion) => Promise<readonly DeviceReport[]>,
  runJob: (reports: Reports) => Promise<OrQuestion<T>>,
): Promise<T> {
  let answer = await runJob(null);
  // A job that has reports asks nothing
  while ("question" in answer) answer = await runJob(await findDevices(answer.question));
  return answer.result;
}
