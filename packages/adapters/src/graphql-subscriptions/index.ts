/**
 * An engine for graphql-subscriptions.
 * @packageDocumentation
 */
export type { AdapterClient, AdapterOptions, ClientSource } from "../client.ts";
export { AspenPubSub, type PubSubOptions, type SubscribeOptions } from "./pubsub.ts";
