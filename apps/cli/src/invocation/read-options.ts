import type { ReadConsistency, ReadLabel } from "@aspenjs/kv";
import { READ_CONSISTENCIES, READ_FALLBACKS } from "@aspenjs/kv/internal";
import { Option } from "commander";
import type { Invocation } from "./invocation.ts";

export function consistencyOption(): Option {
  return new Option("--consistency <level>", "linearizable reads see every acknowledged write; stale reads may not")
    .choices(READ_CONSISTENCIES)
    .default("linearizable" satisfies ReadConsistency);
}

export function fallbackOption(): Option {
  return new Option("--fallback <where>", "if no leader answers in time, return the stale data of one node").choices(
    READ_FALLBACKS,
  );
}

/** Tells the user when a fallback returned stale data that was not requested. */
export function hintIfStale(
  invocation: Invocation,
  requested: ReadConsistency,
  { consistency, revision }: ReadLabel,
): void {
  if (consistency !== "stale" || requested === "stale") return;
  invocation.hint(`aspen: stale: no leader answered in time; showing the data of one node at revision ${revision}`);
}

/**
 * Tells a user who may have passed an unset variable that an empty prefix matches every key. Commands that delete keys or
 * give access to them refuse it instead.
 */
export function hintIfPrefixIsEmpty(invocation: Invocation, prefixes: readonly string[]): void {
  if (prefixes.includes("")) invocation.hint("an empty --prefix matches every key");
}
