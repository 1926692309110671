/**
 * The fields of a JSON file that its checksum does not cover. Earlier releases ignore `checksum`, and change `version`
 * and `pending` without updating it.
 */
export const UNCHECKED_FIELDS: ReadonlySet<string> = new Set(["checksum", "version", "pending"]);
