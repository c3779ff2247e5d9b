/**
 * Reads the metadata of the configured fence agents that are not in the table of agents, through
 * this node's gateway, and stores the readings in a node attribute. Source: ADR 0011.
 */
import { type XmlElement, child } from "@quorate/cib";
import type { MonotonicMs } from "@quorate/core";
import {
  AGENT_READINGS_ATTRIBUTE,
  type AgentReading,
  agentsToRead,
  formatAgentReadings,
  laterReading,
  parseAgentReadings,
} from "@quorate/fencing-gateway";
import { metadataRequest, readingOf } from "../device-checks/metadata-request.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import type { DeviceCheckPorts } from "./device-checker.ts";
import type { TaskContext } from "./task-context.ts";

/** How often an agent is read again, because its package may have been upgraded. */
const REFRESH_MS = 600_000;
/** The pause after an agent could not be run. It may be installed at any moment. */
const RETRY_MS = 15_000;

export class AgentReader {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  readonly #ports: DeviceCheckPorts;
  readonly #readings = new Map<string, AgentReading>();
  readonly #dueAtMs = new Map<string, MonotonicMs>();
  /** The configuration from which `#agents` was taken. */
  #seen: XmlElement | null = null;
  #agents: readonly string[] = [];

  constructor(context: TaskContext, attributes: AttributeWriter, ports: DeviceCheckPorts) {
    this.#context = context;
    this.#attributes = attributes;
    this.#ports = ports;
  }

  tick(): void {
    const { engine, timers } = this.#context;
    const { cib } = engine.replica;
    const configuration = child(cib.root, "configuration");
    if (configuration !== this.#seen) this.#agents = agentsToRead(cib.root);
    this.#seen = configuration;
    for (const agent of this.#agents)
      if (timers.nowMs() >= (this.#dueAtMs.get(agent) ?? 0)) this.#read(agent);
    this.#publish();
  }

  #read(agent: string): void {
    const { node, timers } = this.#context;
    this.#dueAtMs.set(agent, Number.POSITIVE_INFINITY);
    this.#ports.askGateway(node, metadataRequest(agent, this.#ports.newId()), (reply) => {
      const reading = readingOf(reply);
      this.#readings.set(agent, laterReading(this.#readings.get(agent) ?? reading, reading));
      const pauseMs = reading === "unavailable" ? RETRY_MS : REFRESH_MS;
      this.#dueAtMs.set(agent, timers.nowMs() + pauseMs);
      this.#publish();
    });
  }

  /** Only members have transient attributes. */
  #publish(): void {
    const { engine, node } = this.#context;
    if (engine.replica.nodes.get(node)?.condition !== "member") return;
    const stored = parseAgentReadings(this.#attributes.get(node, AGENT_READINGS_ATTRIBUTE));
    const readings = this.#agents.flatMap((agent) => {
      const [before, now] = [stored.get(agent), this.#readings.get(agent)];
      const reading = before !== undefined && now !== undefined ? laterReading(before, now) : now;
      const known = reading ?? before;
      return known === undefined ? [] : [[agent, known] as const];
    });
    const value = formatAgentReadings(new Map(readings));
    this.#attributes.set({ node, name: AGENT_READINGS_ATTRIBUTE, value, dampenMs: 0 });
  }
}
