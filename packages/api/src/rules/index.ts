/**
 * The earlier place of `@aspenjs/kv-rules`.
 * @packageDocumentation
 */
export { applyLeaseAction, applyWrite, changedKey, collectScanPage, LeaseTable, MemoryTable } from "@aspenjs/kv-rules";
export { scanBounds, scanTable, SortedKeys, userKeyBounds } from "@aspenjs/kv-rules";
export { prefixEnd } from "../entries/key-range.ts";
export type { ChangeContext, ChangeRecorder, EntryOrder, KeyBounds, KeyValueTable } from "@aspenjs/kv-rules";
export type { SavedLease, SavedLeases, WriteOutcome } from "@aspenjs/kv-rules";
