/** Browser sessions of the web console. session_service.proto describes each field. */
import { unaryCall } from "@quorate/runtime/rpc";
import type { SessionServiceClient } from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";

export interface SessionCalls {
  /** Creates a one-time login ticket for the caller. Administrators may name another user. */
  createTicket(request?: { readonly user?: string }): Promise<Ticket>;
  /** Exchanges a ticket for a session, whose secret serves as the `proof` on `control.sock`. */
  openSession(ticket: string): Promise<Session>;
  /** Ends the calling session. Any other caller ends all of their own sessions. */
  closeSessions(): Promise<void>;
}

export interface Ticket {
  readonly ticket: string;
  readonly user: string;
  readonly expiresAtMs: number;
  readonly isLocal: boolean;
}

export interface Session {
  readonly secret: string;
  readonly spareTicket: string;
  readonly expiresAtMs: number;
}

export function sessionCalls(client: SessionServiceClient, limits: CallLimits): SessionCalls {
  return {
    createTicket: (request = {}) => unaryCall(client, "createTicket", request, limits.change),
    openSession: (ticket) => unaryCall(client, "openSession", { ticket }, limits.change),
    closeSessions: async () => {
      await unaryCall(client, "closeSessions", {}, limits.change);
    },
  };
}
