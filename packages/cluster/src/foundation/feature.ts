import type { PeerHandlers } from "../core/network/peer-service.ts";
import type { LeaderDuty } from "../core/replication/leader-terms.ts";
import type { Service } from "../tasks/service.ts";
import type { Authentication } from "./authentication.ts";
import type { NodeFoundation } from "./node-parts.ts";
import type { Handlers } from "./request-handlers.ts";

/** What one feature adds to a node. `addFeatures` has the list of all. */
export interface Feature extends Service {
  readonly handlers?: Partial<Handlers>;
  readonly peerHandlers?: Partial<PeerHandlers>;
  /** The feature names that this node reports when another node asks what it supports. */
  readonly offers?: readonly string[];
  readonly leaderDuty?: LeaderDuty;
  readonly onApplied?: () => void;
}

type Shared = NodeFoundation & Authentication;

/** The parts of a node that a feature uses. The other features that it uses are arguments of their own. */
export type Needs<Name extends keyof Shared> = Pick<Shared, Name>;

type Table = "handlers" | "peerHandlers";
type Merged<Features, Name extends Table> = Features extends readonly [infer First, ...infer Rest]
  ? (First extends Record<Name, infer Own> ? Own : unknown) & Merged<Rest, Name>
  : unknown;

/**
 * Merges one table of handlers from all features. The type of the result lists each handler, so a node that lacks one
 * does not compile.
 */
export function merge<Features extends readonly Feature[], Name extends Table>(features: Features, name: Name) {
  return Object.assign({}, ...features.map((feature) => feature[name])) as Merged<Features, Name>;
}
