/**
 * Reads the cluster's events from JetStream, starting with stored ones, and resumes where it left off.
 * An example to adapt: it prints each event as a line.
 *
 *   npm install @nats-io/transport-node @nats-io/jetstream
 *   node follow-events.mjs CLUSTER tls://NODE:4222 POSITION-FILE
 *
 * NATS_USER, NATS_PASSWORD and NATS_CA_FILE in the environment: see docs/reference/api.md.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";

const [cluster, servers, positionFile] = process.argv.slice(2);
const { NATS_USER: user, NATS_PASSWORD: pass, NATS_CA_FILE: caFile } = process.env;
const inboxPrefix = "_INBOX.observer";
const connection = await connect({ servers, user, pass, tls: { caFile }, inboxPrefix });
const { streams } = await jetstreamManager(connection, {
  apiPrefix: "EVENTS.API",
  checkAPI: false,
});
const stream = `QUORATE_EVENTS_${cluster}`;
const events = { next_by_subj: `quorate.${cluster}.events.>` };

for (let seq = readPosition(positionFile); ;) {
  const message = await streams.getMessage(stream, { seq, ...events }).catch(() => null);
  if (message !== null) {
    console.log(message.string()); // a redelivered event keeps its id
    seq = message.seq + 1;
    writeFileSync(positionFile, String(seq));
  } else {
    await sleep(1_000);
    // A recreated stream starts again at sequence number 1.
    const end = await streams.info(stream).catch(() => null);
    if (end !== null && end.state.last_seq < seq - 1) seq = 1;
  }
}

function readPosition(file) {
  try {
    return Number(readFileSync(file, "utf8"));
  } catch {
    return 1;
  }
}
