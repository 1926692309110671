import type { Expected, LogAction, TransactionOperation } from "@aspenjs/kv";
import { latin1 } from "../latin1.ts";

/**
 * Describes what a write does, as one text per step. Writes with the same effects in the same order get the same texts,
 * whatever commands express them.
 */
export function effectsOf(write: LogAction | TransactionOperation): readonly string[] {
  switch (write.kind) {
    case "setMulti":
      return write.pairs.map((pair) => textOf({ kind: "set", ...pair }));
    case "deleteMulti":
      return write.keys.map((key) => textOf({ kind: "delete", key }));
    case "compareAndSwap":
    case "compareAndDelete": {
      const { expected, ...change } = write;
      const success = [textOf({ ...change, kind: write.kind === "compareAndSwap" ? "set" : "delete" })];
      return [textOf({ compares: [textOf(compareOf(write.key, expected))], success, failure: [] })];
    }
    case "transaction": {
      const [success, failure] = [write.success.flatMap(effectsOf), write.failure.flatMap(effectsOf)];
      if (write.compares.length === 0) return success;
      return [textOf({ compares: write.compares.map(textOf), success, failure })];
    }
    default:
      return [textOf(write)];
  }
}

function compareOf(key: string, expected: Expected): object {
  const equal = { key, operator: "=" };
  if (expected.kind === "value") return { ...equal, target: "value", value: expected.value };
  if (expected.kind === "absent") return { ...equal, target: "version", number: 0 };
  return { ...equal, target: "modRevision", number: expected.modRevision };
}

/** Returns a canonical text for the fields. An option that is `false` is left out, because it equals an absent one. */
function textOf(fields: object): string {
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined && value !== false)
    .map(([name, value]) => `${name}=${value instanceof Uint8Array ? latin1(value) : JSON.stringify(value)}`)
    .toSorted()
    .join(" ");
}
