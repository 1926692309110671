// Earlier releases exported these names from `@aspenjs/api/memory`.
export {
  /** @deprecated Use `@aspenjs/kv-rules/memory`. */ createMemoryClusterController,
  /** @deprecated Use `@aspenjs/kv-rules/memory`. */ createMemoryKeyValueStore,
  /** @deprecated Use `@aspenjs/kv-rules/memory`. */ type MemoryClusterOptions,
  /** @deprecated Use `@aspenjs/kv-rules/memory`. */ type MemoryKeyValueStoreOptions,
} from "@aspenjs/kv-rules/memory";
