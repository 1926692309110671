import type { KeyValueEntry } from "@aspenjs/api";
import { mustDecode } from "@aspenjs/codec/internal";
import { decodeKeyOrigin } from "@aspenjs/protocol/internal";

/**
 * The id of the document that has provided a key, from the entry that the import wrote next to it.
 * @throws AspenError `unsupported` if a newer release wrote the entry
 */
export function documentOfOrigin({ value }: Pick<KeyValueEntry, "value">): string {
  return mustDecode(decodeKeyOrigin, value, "unsupported", "a newer release has imported this key. Upgrade this node");
}
