/**
 * Makes the compiler reject fields that a command would ignore. TypeScript reports unknown fields neither in the
 * argument of a generic call nor in a variable, so the common mistakes are listed here, apart from the types of the
 * commands.
 */
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import type { TransactionCommand, TransactionOperation } from "./transaction.ts";
import type { WriteCommand } from "./write-command.ts";

/**
 * Forbids the named fields by giving them the reason as their type, so that the compiler's error message shows the
 * reason.
 */
type Refuse<Name extends string, Reason extends string> = { readonly [Field in Name]?: Reason | undefined };

type Misspelled = Refuse<
  "ttl" | "ttlSeconds" | "ex" | "px" | "EX" | "PX" | "expireIn" | "expiresIn" | "expiresAt" | "keepTtl" | "lease",
  "a lifetime is ttlMs, leaseId or keepLifetime"
>;
type NoLifetime<Name extends string = "leaseId"> = Refuse<
  "ttlMs" | "keepLifetime" | Name,
  "only set and compareAndSwap take a lifetime"
>;
type NoCondition = Refuse<
  "expected" | "nx" | "xx" | "NX" | "XX" | "ifAbsent" | "ifNotExists" | "compares",
  "a condition needs compareAndSwap, compareAndDelete or a transaction"
>;
type NoOtherKeys<Name extends string> = Refuse<Name | "prefix" | "limit", "this would not change which keys are meant">;

/**
 * For each kind of request, the fields that it must not have. A whole entry may always be used as a request. A set and a swap
 * do take `expiresAt`, which stays listed here because this type is public.
 */
export interface RefusedFields {
  readonly set: Misspelled & NoCondition;
  readonly pair: Misspelled & NoCondition & (NoLifetime | (NoLifetime<never> & Pick<KeyValueEntry, "modRevision">));
  readonly setMulti: Misspelled &
    NoCondition &
    NoLifetime & { readonly pairs: readonly (object & RefusedFields["pair"])[] };
  readonly delete: NoCondition & NoOtherKeys<"range" | "keys">;
  readonly deleteMulti: NoCondition & NoOtherKeys<"range" | "key">;
  readonly deleteRange: NoCondition & NoOtherKeys<"key" | "keys" | "start" | "end">;
  readonly scan: Refuse<"prefix", "a prefix belongs in the range">;
  readonly compareAndSwap: Misspelled;
  readonly transaction: Misspelled & NoLifetime & Refuse<"expected", "a condition belongs in compares">;
}

type Checked<Item> = Item extends TransactionCommand
  ? CheckedTransaction
  : Item extends { readonly kind: infer Kind extends keyof RefusedFields }
    ? Item & (Kind extends "set" | "compareAndSwap" ? Omit<RefusedFields[Kind], "expiresAt"> : RefusedFields[Kind])
    : Item;

type CheckedTransaction = Omit<TransactionCommand, "success" | "failure"> &
  RefusedFields["transaction"] & {
    readonly success: readonly Checked<TransactionOperation>[];
    readonly failure: readonly Checked<TransactionOperation>[];
  };

/** A {@link WriteCommand} without fields that it would ignore. Every value of the type `WriteCommand` is one. */
export type CheckedCommand = Checked<WriteCommand>;
