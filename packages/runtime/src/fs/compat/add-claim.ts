import { takeClaim } from "../locks/claim.ts";

/**
 * Takes an `flock` on `path` in addition to the lock that `unlock` releases, which is the one that earlier releases
 * look for. Those releases may run on the same directory, so the `flock` cannot replace that lock. Afterwards the caller
 * holds both locks or neither.
 */
export async function addClaim<Done>(
  path: string,
  unlock: (() => Done) | undefined,
): Promise<(() => Done) | undefined> {
  if (unlock === undefined) return undefined;
  const release = await takeClaim(path).catch(async (error: unknown) => {
    await unlock();
    throw error;
  });
  if (release === undefined) return void (await unlock());
  return () => {
    release();
    return unlock();
  };
}
