/**
 * Re-exports the acceptance suites that have moved to `@aspenjs/store-tests`.
 * @packageDocumentation
 */
export { failingCases, type AcceptanceCase, type FailingCase } from "@aspenjs/ports/testing";
export { backupDestinationCases, type BackupDestinationSubject } from "@aspenjs/store-tests";
export { clusterControllerCases } from "@aspenjs/store-tests";
export type { ClusterControllerSubject, NewCluster } from "@aspenjs/store-tests";
export { keyValueStoreCases } from "@aspenjs/store-tests";
export type { KeyValueStoreSubject } from "@aspenjs/store-tests";
