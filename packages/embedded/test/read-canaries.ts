import type { Canary } from "@aspenjs/canary";

/** Bugs that cause stale reads, each with the phases of `programs/judged-reads.ts` in which it may show. */
export const READ_CANARIES: readonly (Canary & { readonly phases: readonly string[] })[] = [
  {
    name: "a hit is kept, and used again",
    file: "packages/embedded/src/system/cached-reads.ts",
    find: "return reader.read(",
    replace: "return (this.kept ??= {})[keys] ??= reader.read(",
    phases: ["alone"],
  },
  {
    name: "a node with a second member still counts as alone",
    file: "packages/cluster/src/features/keys/lone-leader.ts",
    find: 'if (this.#standing.kind !== "ended") this.#become({ kind: "unknown" });',
    replace: "",
    phases: ["transfer", "following"],
  },
];
