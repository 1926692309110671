import type { KeyReads } from "../../reads/key-reads.ts";
import type { WitnessedReadsParts } from "../../reads/witnessed-reads.ts";

/**
 * A browser reads without witnesses (voters that the client itself asks to confirm the leader). They save a round trip
 * between the nodes, which is short compared with that from a browser to a node, and every page would have to load
 * their code.
 */
export function createKeyReads({ driver }: WitnessedReadsParts): KeyReads {
  return {
    get: (request, options) => driver.call(request, options),
    getMulti: (request, options) => driver.call(request, options),
  };
}
