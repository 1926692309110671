import { takeClaim } from "./claim.ts";

/**
 * Takes the claim on `path` in addition to the lock that `unlock` releases. Afterwards the caller holds both locks or
 * neither. The other lock comes first, so that a second opener in this process never opens the claim's file: closing
 * that file would end the claim's POSIX lock.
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
