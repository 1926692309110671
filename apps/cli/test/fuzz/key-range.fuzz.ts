import { defineTarget, throwing } from "@aspenjs/fuzz";
import { ByteSource } from "@aspenjs/fuzz/byte-source";
import { compareKeys, limits, type KeyRange } from "@aspenjs/kv";
import { UsageError } from "@aspenjs/operator/internal";
import { keyRangeOf } from "../../src/commands/kv/kv-arguments.ts";

const HIGHEST_KEY = "\u{10FFFF}".repeat(limits.keyBytesMax / 4);

interface Ranged {
  readonly range: KeyRange;
  readonly end: string | undefined;
}

export const target = defineTarget<Ranged>({
  name: "cli/key-range",
  decodes: "prefix, start and end on the command line",
  covers: [],
  frameBytesMax: 16_384,
  seeds: () => [
    Uint8Array.of(0, 0, 0),
    Uint8Array.of(1, 1, 0x61, 0, 0),
    Uint8Array.of(0, 1, 1, 0x61, 0),
    Uint8Array.of(0, 1, 1, 0x61, 1, 1, 0x62),
  ],
  decode: throwing((bytes) => {
    const source = new ByteSource(bytes);
    const option = (): string | undefined => (source.isSet() ? source.text() : undefined);
    const [prefix, start, end] = [option(), option(), option()];
    return { range: keyRangeOf(prefix, start, end), end };
  }, UsageError),
  check: ({ range, end }) => {
    if (range.kind === "prefix" || end !== undefined) return;
    if (compareKeys(HIGHEST_KEY, range.end) >= 0) throw new Error("a range without an end excludes the last key");
  },
  canaries: [
    {
      name: "both a prefix and an end",
      file: "apps/cli/src/commands/kv/kv-arguments.ts",
      find: 'if (prefix !== undefined) throw new UsageError("specify either a prefix or --start and --end");',
      replace: 'if (prefix !== undefined) throw new TypeError("specify either a prefix or --start and --end");',
    },
  ],
});
