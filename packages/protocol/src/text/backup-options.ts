/** The option `backups`, which `open` and `NodeBuilder` share. */
import { argumentChecks } from "@aspenjs/kv/internal";

export const backupLimits = {
  everyMsMin: 1_000,
  everyMsDefault: 3_600_000,
  everyMsMax: 366 * 86_400_000,
  keepDefault: 48,
  keepMax: 10_000,
} as const;

/** Whether a destination is meant as a URL. A scheme needs two characters, because one letter is a drive of Windows. */
export function looksLikeUrl(to: string): boolean {
  return /^([a-z][a-z0-9+.-]+:[/\\]|s3:|s3\/\/)|:\/\//i.test(to);
}

/** @param mayBeObject whether `to` may be a destination of the user's own, which cannot be sent to a thread */
export function backupOptionsShape(mayBeObject: boolean): typeof argumentChecks.is.anything {
  const { is } = argumentChecks;
  const integer = (min: number, max: number) =>
    is.satisfying(
      `an integer from ${min} to ${max}`,
      (value) => value === undefined || (Number.isInteger(value) && Number(value) >= min && Number(value) <= max),
    );
  const shapes = {
    // `where` does not repeat the value, which may contain credentials.
    to: is.where('a directory, or a bucket such as "s3://bucket/shop"', (value) =>
      typeof value === "string" ? value.trim() !== "" : mayBeObject && is.isFields(value),
    ),
    everyMs: integer(backupLimits.everyMsMin, backupLimits.everyMsMax),
    keep: integer(1, backupLimits.keepMax),
    restore: is.satisfying(
      '"latest" or "none"',
      (value) => value === undefined || value === "latest" || value === "none",
    ),
  };
  return is.object(shapes, () => is.onlyFields(Object.keys(shapes)));
}
