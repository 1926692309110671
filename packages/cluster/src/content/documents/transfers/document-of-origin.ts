import { mustDecode } from "@aspenjs/codec/internal";
import type { KeyValueEntry } from "@aspenjs/kv";
import { decodeKeyOrigin } from "@aspenjs/protocol/internal";

/**
 * Returns the id of the document from which a key was imported. It reads the origin entry that the import wrote with
 * the key.
 * @throws AspenError `unsupported` if a newer release wrote the entry
 */
export function documentOfOrigin({ value }: Pick<KeyValueEntry, "value">): string {
  return mustDecode(decodeKeyOrigin, value, "unsupported", "a newer release has imported this key. Upgrade this node");
}
