/** What effects and actions may use: the cluster, and the machine of the user. */
import type { CoreClient } from "@aspenjs/client/core";
import type { CallOptions } from "@aspenjs/kv";
import type { CheckedStore } from "@aspenjs/operator/internal";
import type { NodeId } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import type { ClusterView } from "../state/cluster-view.ts";
import type { TicketScope } from "../state/ticket-scope.ts";

/**
 * A client whose entry types have a `value` only if the value is stored inline, so that code cannot mistake a large
 * value that was not fetched for an empty one.
 */
export type ClusterClient = Omit<CoreClient, "store" | "scanAll" | "namespace" | "withCodec"> & {
  readonly store: CheckedStore;
};

export interface ClusterAccess {
  /**
   * The client that finds the leader, and keeps working when nodes fail.
   * @throws AspenError `unavailable` while there is no connection
   */
  readonly client: ClusterClient;
  readonly ticket: TicketScope;
  /**
   * Returns a client that talks to this node only.
   * @throws AspenError `unavailable` while there is no connection to the node
   */
  clientOf(nodeId: NodeId): ClusterClient;
  /** Reads the membership again at once, so that the screen shows a change without waiting for the next poll. */
  refresh(): void;
  /** Uses this ticket from now on. */
  useTicket(ticket: string): void;
}

export interface Host {
  readonly clock: Clock;
  readonly workingDirectory: string;
  /** The data directory of a local `aspen up`, which holds the logs of its nodes, or `undefined` if none was found. */
  readonly upDirectory: string | undefined;
  /** Hands the terminal to the user's editor. Resolves with the edited content. @throws UsageError */
  edit(content: Uint8Array, fileName: string): Promise<Uint8Array>;
  /**
   * Creates a file that only its owner may read, and returns its path.
   * @throws UsageError if the file exists or cannot be written
   */
  createFile(path: string, content: string | Uint8Array): Promise<string>;
}

export interface Resources {
  readonly cluster: ClusterAccess;
  readonly host: Host;
  /** Returns what is known of the cluster now. The view with which a dialog was opened ages while the user types. */
  readonly currentView: () => ClusterView;
  readonly signal: AbortSignal;
  /** The default options for a call to the cluster: the usual deadline, and `signal`. */
  readonly options: CallOptions;
}
