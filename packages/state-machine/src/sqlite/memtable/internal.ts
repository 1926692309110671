// For the other packages of Aspen. Any release may change or remove these names. This entry loads no native code.
export { CacheReader, type CachedEntries } from "./cache-reader.ts";
export type { CachePart } from "./cache-layout.ts";
export { shareCache } from "./share-cache.ts";
