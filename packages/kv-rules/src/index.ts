/**
 * The rules of the key-value store: what each command does to keys, revisions and leases. The replicated state machine
 * and the store in `./memory` both run this code. It does no I/O: a backend brings a `KeyValueTable`.
 * @packageDocumentation
 */
export { AllLeases } from "./leases/all-leases.ts";
export { applyLeaseAction } from "./leases/lease-actions.ts";
export { applyWrite } from "./commands/write-interpreter.ts";
export { LiveKeys } from "./expiry/live-keys.ts";
export { scanTable } from "./keys/scan-page.ts";
export { LeaseTable } from "./leases/lease-table.ts";
export { MemoryTable } from "./keys/memory-table.ts";

export type { ChangeContext, ChangeRecorder } from "./commands/key-changes.ts";
export type { EntryOrder, KeyValueTable } from "./keys/key-value-table.ts";
export type { KeyBounds } from "./keys/key-bounds.ts";
export type { SavedLease, SavedLeases } from "./leases/lease-table.ts";
export type { WriteOutcome } from "./commands/write-interpreter.ts";
