// Earlier releases exported these names from `@aspenjs/raft`.
export { /** @deprecated Internal. */ assertRaftConfig } from "./core/config.ts";
export type { /** @deprecated Internal. */ AppendOutcome } from "./core/message.ts";
export type { /** @deprecated Internal. */ MessageKind } from "./core/message.ts";
export { /** @deprecated Internal. */ termToWitness } from "./core/reads/witnessed-reads.ts";
export { /** @deprecated Internal. */ LatencyRecorder } from "./node/metrics/latency-recorder.ts";
export { /** @deprecated Internal. */ raftOptionsProblem } from "./node/raft-node-options.ts";
