/**
 * Yjs documents as values that are merged instead of overwritten.
 * @packageDocumentation
 */
export { YjsProvider } from "./yjs-provider.ts";

export type { YjsAwareness } from "./awareness-bridge.ts";
export type { YjsProviderOptions } from "./yjs-provider.ts";
