import type { Store } from "express-session";

/** What an instance of the measured service needs from Aspen or from Redis. */
export interface Backend {
  put(key: string, value: string): Promise<unknown>;
  get(key: string): Promise<unknown>;
  staleGet(key: string): Promise<unknown>;
  publish(): Promise<unknown>;
  subscribe(onMessage: () => void): Promise<Stop>;
  addJob(): Promise<unknown>;
  work(onJob: () => void): Promise<Stop>;
  lock(): Promise<Stop>;
  /** With `disableTouch`, a request that only reads a session does not renew it. */
  sessionStore(disableTouch: boolean): Promise<Store>;
  /** Makes this instance the leader, if the system has one among its instances. */
  lead(): Promise<void>;
}

export type Stop = () => unknown;
