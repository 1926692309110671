/**
 * Acceptance suites for `KeyValueStore`, `ClusterController` and `BackupDestination`. They need no test framework.
 * Implementations that pass them are interchangeable, in memory or over a network.
 * @packageDocumentation
 */
export { failingCases, type AcceptanceCase, type FailingCase } from "@aspenjs/ports/testing";
export { backupDestinationCases, type BackupDestinationSubject } from "./backups/backup-destination-cases.ts";
export { clusterControllerCases } from "./cluster/cluster-controller-cases.ts";
export type { ClusterControllerSubject, NewCluster } from "./cluster/cluster-controller-subject.ts";
export { keyValueStoreCases } from "./key-value-store-cases.ts";
export type { KeyValueStoreSubject } from "./key-value-store-subject.ts";
