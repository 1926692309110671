type DhtLimit =
  | "dhtPeriodMsMin"
  | "dhtLonelyPeriodMs"
  | "dhtPeriodMs"
  | "dhtLookupMs"
  | "dhtReplicas"
  | "dhtQueriesMax"
  | "dhtConnectionsMax"
  | "dhtHandshakesMax"
  | "dhtEntriesMax";

/** Returns the limits of the DHT under the names that they had up to release 0.2.0. */
export function dhtAliasesOf<Limits extends Readonly<Record<DhtLimit, number>>>(current: Limits) {
  return {
    tablePeriodMsMin: current.dhtPeriodMsMin as Limits["dhtPeriodMsMin"],
    tableLonelyPeriodMs: current.dhtLonelyPeriodMs as Limits["dhtLonelyPeriodMs"],
    tablePeriodMs: current.dhtPeriodMs as Limits["dhtPeriodMs"],
    tableLookupMs: current.dhtLookupMs as Limits["dhtLookupMs"],
    tableReplicas: current.dhtReplicas as Limits["dhtReplicas"],
    tableQueriesMax: current.dhtQueriesMax as Limits["dhtQueriesMax"],
    tableConnectionsMax: current.dhtConnectionsMax as Limits["dhtConnectionsMax"],
    tableHandshakesMax: current.dhtHandshakesMax as Limits["dhtHandshakesMax"],
    tableEntriesMax: current.dhtEntriesMax as Limits["dhtEntriesMax"],
  } as const;
}
