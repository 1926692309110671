// Earlier releases exported these names from `@aspenjs/state-machine`.
export { /** @deprecated Internal. */ prefixEnd } from "@aspenjs/kv/internal";
export { /** @deprecated Use `@aspenjs/kv-rules`. */ applyWrite } from "@aspenjs/kv-rules";
export { /** @deprecated Use `@aspenjs/kv-rules`. */ collectScanPage } from "@aspenjs/kv-rules";
export type { /** @deprecated Use `@aspenjs/kv-rules`. */ KeyBounds } from "@aspenjs/kv-rules";
export type { /** @deprecated Use `@aspenjs/kv-rules`. */ KeyValueTable } from "@aspenjs/kv-rules";
export { /** @deprecated Use `@aspenjs/kv-rules`. */ scanBounds } from "@aspenjs/kv-rules";
export { /** @deprecated Internal. */ actionDigest } from "./decoded-entry.ts";
export { /** @deprecated Internal. */ changeHistoryProblem } from "./history/change-history.ts";
export { /** @deprecated Internal. */ keptChanges } from "./history/change-history.ts";
export { /** @deprecated Internal. */ decodeChanges } from "./history/change-row.ts";
export {
  /** @deprecated Use `ReplicaState`. */ ReplicaState as ReplicatedState,
} from "./checked/checked-replica-state.ts";
export { /** @deprecated Internal. */ decodeSession } from "./sessions/session-row.ts";
export { /** @deprecated Internal. */ encodeSession } from "./sessions/session-row.ts";
export { /** @deprecated Internal. */ decodeSnapshotMeta } from "./snapshots/snapshot-meta.ts";
export { /** @deprecated Internal. */ encodeSnapshotMeta } from "./snapshots/snapshot-meta.ts";
export { /** @deprecated Internal. */ snapshotOrderProblem } from "./snapshots/snapshot-meta.ts";
