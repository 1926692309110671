import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "../../src/limits.ts";
import { parseAwarenessState } from "../../src/yjs/awareness-state.ts";

class Refusal extends Error {}

function decodeState(bytes: Uint8Array): object {
  const state = parseAwarenessState(new TextDecoder().decode(bytes));
  if (state === undefined) throw new Refusal();
  return state;
}

const SEEDS = ["{}", '{"user":{"name":"Linn"},"cursor":[1,2]}', '{"__proto__":{"a":null}}'];

export const target = defineTarget<object>({
  name: "docs-crdt/awareness-state",
  decodes: "the awareness state of a participant",
  covers: ["parseAwarenessState"],
  frameBytesMax: limits.presenceStateBytesMax,
  seeds: () => SEEDS.map((seed) => new TextEncoder().encode(seed)),
  decode: throwing(decodeState, Refusal),
  check: (state) => {
    if (Array.isArray(state)) throw new Error("a state is not a list");
  },
  canaries: [
    {
      name: "malformed JSON throws",
      file: "packages/docs-crdt/src/yjs/awareness-state.ts",
      find: "let state: unknown;",
      replace: "let state: unknown = JSON.parse(text);",
    },
  ],
});
