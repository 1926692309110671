/**
 * A driver for unstorage.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions, ClientSource } from "../client.ts";
export { configuredDriver as default, type ConfiguredDriverOptions } from "./configured-driver.ts";
export { aspenDriver, type AspenDriver, type DriverOptions } from "./driver.ts";
