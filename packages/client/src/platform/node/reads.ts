import type { KeyReads } from "../../reads/key-reads.ts";
import { WitnessedReads, type WitnessedReadsParts } from "../../reads/witnessed-reads.ts";

export function createKeyReads(parts: WitnessedReadsParts): KeyReads {
  return new WitnessedReads(parts);
}
