// Earlier releases exported these names from `@aspenjs/log-store`.
export { /** @deprecated Internal. */ TermRuns } from "@aspenjs/runtime/internal";
export { /** @deprecated Internal. */ CHAIN_GENESIS } from "./rows/chain-hasher.ts";
export { /** @deprecated Internal. */ HASH_BYTES } from "./rows/chain-hasher.ts";
export { /** @deprecated Internal. */ decodeEntry } from "./rows/entry-codec.ts";
export { /** @deprecated Internal. */ encodeEntry } from "./rows/entry-codec.ts";
export { /** @deprecated Internal. */ emptyHeader } from "./rows/log-header.ts";
export { /** @deprecated Internal. */ assertLogWriteBatch } from "./store/batch-validation.ts";
