import type { Script } from "@aspenjs/runtime/internal/fs";

/** The build replaces this module with one that has the script as text. */
export const script: Script = { kind: "source", url: new URL("./writing-worker.ts", import.meta.url) };
