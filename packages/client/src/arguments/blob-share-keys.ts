import { BLOB_SHARE_PREFIX } from "@aspenjs/kv/internal";

/** The length of the random id that ends the key of a blob ticket. */
export const SHARE_ID_BYTES = 16;
const OWN_SHARE_KEY = new RegExp(`^${BLOB_SHARE_PREFIX}[0-9a-f]{64}/[0-9a-f]{${2 * SHARE_ID_BYTES}}$`);

/**
 * Whether the key keeps a blob alive for one ticket alone, so that revoking the ticket may delete it. A stored key that
 * ends with the hash is shared by all tickets for the blob.
 */
export function isKeyOfOneTicket(key: string): boolean {
  return OWN_SHARE_KEY.test(key);
}
