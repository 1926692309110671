import { SYSTEM_KEY_PREFIX, WRITE_LEVEL_KEY } from "@aspenjs/kv/internal";
import { EXPIRY_LAYOUT } from "@aspenjs/kv-rules/internal";
import { KEYS_WITHOUT_BACKUP } from "@aspenjs/protocol/internal";

/**
 * Whether a backup includes this key. It leaves out the write level, and the expiry index, whose contents it lists as
 * leases. A restore builds the index anew.
 */
export function isBackedUp(key: string): boolean {
  if (!key.startsWith(SYSTEM_KEY_PREFIX)) return true;
  const { lower, upper } = EXPIRY_LAYOUT.all;
  return !KEYS_WITHOUT_BACKUP.includes(key) && key !== WRITE_LEVEL_KEY && !(key >= lower && key < upper);
}
