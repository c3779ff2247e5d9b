export { crc32 } from "./checksum.ts";
export { createRaft } from "./raft.ts";
export type { Raft } from "./raft.ts";
export type {
  Entry,
  HardState,
  Input,
  LogPosition,
  Members,
  Message,
  RaftConfig,
  RaftStatus,
  ReadIndex,
  Ready,
  Role,
  Snapshot,
  StoredState,
} from "./types.ts";
