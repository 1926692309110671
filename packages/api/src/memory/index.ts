/**
 * The earlier place of `@aspenjs/kv-rules/memory`.
 * @packageDocumentation
 */
export { createMemoryClusterController, createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
export type { MemoryClusterOptions, MemoryKeyValueStoreOptions } from "@aspenjs/kv-rules/memory";
