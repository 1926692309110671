/**
 * In-memory implementations of `KeyValueStore` and `ClusterController`, for the tests of programs. They use no I/O and
 * no randomness, and take their time from a clock that is passed in.
 * @packageDocumentation
 */
export { createMemoryClusterController } from "./memory-cluster-controller.ts";
export { createMemoryKeyValueStore } from "./memory-key-value-store.ts";
export type { MemoryClusterOptions } from "./memory-cluster-controller.ts";
export type { MemoryKeyValueStoreOptions } from "./memory-key-value-store.ts";
