/**
 * Decides to whom a series belongs. Secrets appear only by their public names.
 *
 * Invariant
 * KBS1  A series belongs to the holders of its secrets that are not retired. If none of its secrets was configured, it
 *       also belongs to every instance with a generated secret, because such a secret is lost with the disk.
 */
import type { SecretFile, SeriesRecord } from "./destination-files.ts";

/** The secrets of an instance. */
export interface OwnSecrets {
  /** The valid ones: two during a rotation, otherwise one. */
  readonly accepted: readonly string[];
  /** Those that its cluster has retired. The destination may not know that yet. */
  readonly retired: readonly string[];
  readonly isConfigured: boolean;
}

/** The files of a series that name secrets. */
export interface SeriesSecrets {
  readonly id: string;
  readonly record: SeriesRecord | undefined;
  readonly secrets: readonly SecretFile[];
}

/** Returns all secrets that a series has or has had. A series without any is of unknown origin, or only a claim. */
export function secretNamesOf({ record, secrets }: SeriesSecrets): readonly string[] {
  return [...(record === undefined ? [] : [record.secretName]), ...secrets.map(({ secretName }) => secretName)];
}

export function hasRetired({ secrets }: SeriesSecrets, name: string): boolean {
  return secrets.some(({ secretName, status }) => secretName === name && status === "retired");
}

/** Whether a secret that is valid for the series is one of the instance's, or was before a rotation. */
export function sharesSecret(series: SeriesSecrets, { accepted, retired }: OwnSecrets): boolean {
  const isOwn = (name: string): boolean => accepted.includes(name) || retired.includes(name);
  return secretNamesOf(series).some((name) => isOwn(name) && !hasRetired(series, name));
}

/** Whether an instance may restore and prune the series (KBS1). */
export function belongsTo(series: SeriesSecrets, own: OwnSecrets): boolean {
  if (sharesSecret(series, own)) return true;
  if (own.isConfigured || own.accepted.some((name) => hasRetired(series, name))) return false;
  return !series.secrets.some(({ status }) => status === "configured");
}

/** Whether the series is known to belong to others. */
export function isForeign(series: SeriesSecrets, own: OwnSecrets): boolean {
  return secretNamesOf(series).length > 0 && !belongsTo(series, own);
}

/**
 * Returns the secret files that a series of this instance lacks. Retirements come last, so that the series has a valid
 * secret wherever the writing is interrupted.
 */
export function missingSecretFiles(series: SeriesSecrets, own: OwnSecrets): readonly SecretFile[] {
  const status = own.isConfigured ? "configured" : "generated";
  const isWritten = (name: string): boolean =>
    series.secrets.some((file) => file.secretName === name && (file.status === status || file.status === "configured"));
  const named = secretNamesOf(series);
  const added = own.accepted.filter((name) => !isWritten(name));
  const retired = own.retired.filter((name) => named.includes(name) && !hasRetired(series, name));
  return [
    ...added.map((secretName) => ({ seriesId: series.id, secretName, status }) as const),
    ...retired.map((secretName) => ({ seriesId: series.id, secretName, status: "retired" }) as const),
  ];
}
