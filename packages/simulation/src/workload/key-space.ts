import type { SeededRandom } from "@aspenjs/runtime/deterministic";

/**
 * The few keys of a workload, in groups. A call with several keys uses one group, so that histories can be checked
 * group by group. Some keys are prefixes of others, and some sort differently in UTF-16 and UTF-8.
 */
export class KeySpace {
  readonly #groups: readonly (readonly string[])[];

  constructor(groupCount: number) {
    this.#groups = Array.from({ length: groupCount }, (_, group) =>
      ["a", "aa", "\u{ff61}", "\u{1f600}"].map((key) => `${groupPrefix(group)}${key}`),
    );
  }

  keysOf(group: number): readonly string[] {
    return this.#groups[group] ?? [];
  }

  keysWithPrefix(prefix: string): readonly string[] {
    return this.#groups.flat().filter((key) => key.startsWith(prefix));
  }

  pickGroup(random: SeededRandom): number {
    return random.below(this.#groups.length);
  }

  pickKey(random: SeededRandom): string {
    return random.pick(this.keysOf(this.pickGroup(random)));
  }
}

export function groupPrefix(group: number): string {
  return `group-${group}/`;
}

/** The prefix of the group that the key belongs to. */
export function groupOf(key: string): string {
  return key.slice(0, key.indexOf("/") + 1);
}
