import { equalBytes } from "@aspenjs/runtime/internal";
import { compareAge } from "../entries/entry-head.ts";
import { ALL_IDS, isRevocationId } from "../entries/entry-id.ts";
import type { FoundHead } from "./entry-set.ts";
import type { Replica } from "./replica.ts";

/**
 * Adds to `target` what another replica of the same document has, as a synchronization would. The entries are durable
 * after `flush`.
 *
 * It is for two files that have the same keeper, such as two backups of one cluster. That keeper has accepted each entry
 * before, so neither signatures nor dates are checked again, and the result does not depend on this machine's clock.
 * @throws AspenError
 */
export function mergeReplica(target: Replica, source: Replica): void {
  const { set } = target;
  const take = ({ id, head }: FoundHead): void => {
    const hasContent = !source.set.blobs.isMissing(head.position);
    const known = set.headOf(id);
    if (known !== undefined && compareAge(known, head) >= 0) {
      if (hasContent && equalBytes(known.hash, head.hash)) set.blobs.setMissing(known.position, false);
      return;
    }
    const signed = source.set.read(head);
    if (set.isKept(signed.entry) && set.add(signed, hasContent)) target.clock.observe(head.timeUs);
  };
  target.change(() => {
    // Revocations come first, because they decide which of the other entries are kept.
    for (const found of source.set.headsIn(ALL_IDS)) if (isRevocationId(found.id)) take(found);
    for (const found of source.set.headsIn(ALL_IDS)) take(found);
    for (const deletion of source.set.formerDeletions.all()) if (set.isKept(deletion.entry)) set.add(deletion);
  });
}
