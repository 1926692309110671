import type { KeyReads } from "../../reads/key-reads.ts";
import type { WitnessedReadsParts } from "../../reads/witnessed-reads.ts";

/**
 * A page reads without witnesses. They save a round trip between the nodes, which is short next to the way from a page to a
 * node, and every page would have to load their code.
 */
export function createKeyReads({ driver }: WitnessedReadsParts): KeyReads {
  return {
    get: (request, options) => driver.call(request, options),
    getMulti: (request, options) => driver.call(request, options),
  };
}
