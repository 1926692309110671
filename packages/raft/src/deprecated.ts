// Earlier releases exported these names from `@aspenjs/raft`.
export { /** @deprecated Internal. */ assertRaftConfig } from "./compat/withdrawn-names.ts";
export type { /** @deprecated Internal. */ AppendOutcome } from "./core/message.ts";
export type { /** @deprecated Internal. */ MessageKind } from "./core/message.ts";
export { /** @deprecated Internal. */ termToWitness } from "./compat/withdrawn-names.ts";
export { /** @deprecated Internal. */ LatencyRecorder } from "./compat/withdrawn-names.ts";
export { /** @deprecated Internal. */ raftOptionsProblem } from "./compat/withdrawn-names.ts";
