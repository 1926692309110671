import { connect } from "aspen";

export const DAY_MS = 86_400_000;

export interface Order {
  readonly items: readonly string[];
  /** How long it waits for its approval. */
  readonly waitMs: number;
}

export interface Outcome {
  readonly charge: string;
  readonly refund?: string;
  readonly parcels?: readonly string[];
}

// `result` and `once` work for as long as a job is kept.
const options = { attempts: 10, keep: { completed: { ageMs: 7 * DAY_MS } } };

export const aspen = await connect();
export const orders = aspen.queue<Order, Outcome>("orders", options);
export const shipments = aspen.queue<string, string>("shipments", options);
