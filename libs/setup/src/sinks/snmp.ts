/** Configuration of the SNMP sink. */
import { NETWORK_ADDRESS as HOST } from "@quorate/core";
import { z } from "zod";
import { flag, integer, secretFile, text, word } from "../value-schemas.ts";
import {
  type CommonSinkConfig,
  type SinkFlaw,
  type SinkKind,
  commonKeys,
  kindKey,
} from "./common.ts";

const AUTH = ["md5", "sha", "sha224", "sha256", "sha384", "sha512"] as const;
/**
 * The SNMPv3 encryption protocols. AES-256 has two key extension methods: Blumenthal (`aes256b`),
 * and Reeder (`aes256r`), which Cisco uses.
 */
const PRIVACY = ["aes", "aes256b", "aes256r"] as const;

/** Source: RFC 3411, SnmpEngineID. */
const ENGINE_ID = /^0x(?:[0-9a-fA-F]{2}){5,32}$/;

interface SnmpKey<Protocol> {
  readonly protocol: Protocol;
  readonly passwordFile: string | null;
}

export interface SnmpSinkConfig extends CommonSinkConfig {
  readonly kind: "snmp";
  readonly host: string;
  readonly port: number;
  readonly version: "v2c" | "v3";
  /**
   * If true, the sink sends SNMP inform requests, which the receiver acknowledges, instead of
   * traps.
   */
  readonly inform: boolean;
  /** The file that holds the SNMPv2c community string. If null, the community is `public`. */
  readonly communityFile: string | null;
  /** v3 traps only: the engine id under which the receiver knows the user. */
  readonly engineId?: string | undefined;
  /** The SNMPv3 user name. `user`, `auth` and `privacy` apply only to SNMPv3. */
  readonly user: string;
  readonly auth?: SnmpKey<(typeof AUTH)[number]> | undefined;
  readonly privacy?: SnmpKey<(typeof PRIVACY)[number]> | undefined;
}

export const snmpKind: SinkKind<SnmpSinkConfig> = {
  schema: z.strictObject({
    kind: kindKey("snmp"),
    ...commonKeys,
    host: text("host", HOST),
    port: integer(1, 65_535).default(162),
    version: word<"v2c" | "v3">(["v2c", "v3"]).default("v2c"),
    inform: flag().default(true),
    communityFile: secretFile().default(null),
    engineId: text("engine id of 5 to 32 bytes, such as 0x80007ed904776562", ENGINE_ID).optional(),
    user: text("user name", /^\S*$/).default(""),
    auth: z
      .strictObject({ protocol: word(AUTH).default("sha"), passwordFile: secretFile() })
      .optional(),
    privacy: z
      .strictObject({ protocol: word(PRIVACY).default("aes"), passwordFile: secretFile() })
      .optional(),
  }),
  files: ({ communityFile, auth, privacy }) => [
    { path: ["communityFile"], file: communityFile, kind: "secret" },
    { path: ["auth", "passwordFile"], file: auth?.passwordFile, kind: "secret" },
    { path: ["privacy", "passwordFile"], file: privacy?.passwordFile, kind: "secret" },
  ],
  flaws({ version, inform, user, auth, privacy, communityFile, engineId }) {
    const flaws: SinkFlaw[] = [];
    const demand = (holds: boolean, path: readonly string[], message: string): void => {
      if (!holds) flaws.push({ path, message });
    };
    const isV3 = version === "v3";
    demand(isV3 || user === "", ["user"], "needs version: v3");
    demand(!isV3 || user !== "", ["user"], "is missing; v3 requires a user");
    demand(isV3 || auth === undefined, ["auth"], "needs version: v3");
    demand(auth?.passwordFile !== null, ["auth", "passwordFile"], "must name a file");
    demand(privacy === undefined || auth !== undefined, ["privacy"], "needs auth");
    demand(privacy?.passwordFile !== null, ["privacy", "passwordFile"], "must name a file");
    demand(!isV3 || communityFile === null, ["communityFile"], "needs version: v2c");
    const isTrapV3 = isV3 && !inform;
    demand(
      !isTrapV3 || engineId !== undefined,
      ["engineId"],
      "is missing; v3 traps require an engine id",
    );
    demand(isTrapV3 || engineId === undefined, ["engineId"], "needs version: v3 and inform: false");
    return flaws;
  },
};
