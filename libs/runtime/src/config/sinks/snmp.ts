/** `kind: snmp`. */
import { NETWORK_ADDRESS as HOST } from "@quorate/core";
import { z } from "zod";
import { flag, integer, secretFile, text, word } from "../config-leaves.ts";
import {
  type CommonSinkConfig,
  type SinkFlaw,
  type SinkKind,
  commonKeys,
  kindKey,
} from "./common.ts";

const AUTH = ["md5", "sha", "sha224", "sha256", "sha384", "sha512"] as const;
/**
 * Keys of 256 bits are made in two ways: as Blumenthal proposed, or as Reeder did, which Cisco has.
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
  /** Whether the receiver says that it has got them. */
  readonly inform: boolean;
  /** Of v2c. Null: `public`. */
  readonly communityFile: string | null;
  /** Of traps of v3: under which the receiver knows the user. */
  readonly engineId?: string | undefined;
  /** Of v3, like the next two. */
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
    demand(!isV3 || user !== "", ["user"], "is missing; v3 has users");
    demand(isV3 || auth === undefined, ["auth"], "needs version: v3");
    demand(auth?.passwordFile !== null, ["auth", "passwordFile"], "must name a file");
    demand(privacy === undefined || auth !== undefined, ["privacy"], "needs auth");
    demand(privacy?.passwordFile !== null, ["privacy", "passwordFile"], "must name a file");
    demand(!isV3 || communityFile === null, ["communityFile"], "is of version: v2c");
    const isTrapV3 = isV3 && !inform;
    demand(!isTrapV3 || engineId !== undefined, ["engineId"], "is missing; traps of v3 need one");
    demand(
      isTrapV3 || engineId === undefined,
      ["engineId"],
      "is for inform: false with version: v3",
    );
    return flaws;
  },
};
