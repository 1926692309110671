/**
 * Returns an attribute of a job's span under both its names. OpenTelemetry's conventions put it under `messaging.aspen`,
 * and release 0.7.0 put it under `aspen`.
 */
export function ownAttributes(name: string, value: string | number): Record<string, string | number> {
  return { [`aspen.${name}`]: value, [`messaging.aspen.${name}`]: value };
}
