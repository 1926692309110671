/**
 * A storage for `@nestjs/throttler`.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions, ClientSource } from "../client.ts";
export { AspenThrottlerStorage } from "./storage.ts";
