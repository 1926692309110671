// For the other packages of Aspen. Any release may change or remove these names.
export { assertRaftConfig } from "./core/config.ts";
export { termToWitness } from "./core/reads/witnessed-reads.ts";
export { LatencyRecorder } from "./node/metrics/latency-recorder.ts";
export { raftOptionsProblem } from "./node/raft-node-options.ts";
export { createUncheckedNode } from "./node/raft-node.ts";
export { SNAPSHOT_BYTES_MAX, snapshotContent, withSnapshotDigest } from "./machine/snapshot-bytes.ts";
export { reasonOf, SnapshotMachine, type ReadSnapshot } from "./machine/snapshot-machine.ts";
