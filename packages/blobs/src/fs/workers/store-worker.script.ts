import type { Script } from "@aspenjs/runtime/internal/fs";

/** The script of the store's worker threads. The build replaces this module with one that has the script as text. */
export const script: Script = { kind: "source", url: new URL("./store-worker.ts", import.meta.url) };
