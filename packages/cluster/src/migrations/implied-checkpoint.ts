import type { KeyValueStateMachine } from "@aspenjs/kv";
import { REVOCATIONS_KEY, SECRET_ROTATION_KEY } from "@aspenjs/protocol/internal";

/**
 * Earlier releases store no checkpoint of the list of revocations (KTK5). If the list has not changed since before the
 * first rotation of the secret, the list itself can serve as the checkpoint.
 * @returns the name of the secret of that checkpoint, or `undefined` if the list cannot serve as one
 */
export function secretOfImpliedCheckpoint(
  machine: Pick<KeyValueStateMachine, "get">,
  { phase, retired }: { readonly phase: string; readonly retired: readonly string[] },
): string | undefined {
  const changed = machine.get(REVOCATIONS_KEY)?.modRevision ?? Infinity;
  const rotated = machine.get(SECRET_ROTATION_KEY)?.createRevision ?? 0;
  return changed > rotated || phase !== "settled" ? undefined : retired.at(-1);
}
