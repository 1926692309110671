import type { PeerId } from "@aspenjs/api";
import type { AddedBlob } from "../store/blob-store.ts";

/**
 * `slow`: others delivered what it owed. `lying`: it sent wrong content, or claimed a wrong size. `failed`: it refused,
 * or could not be reached. `unused`: the others were enough.
 */
export type ProviderOutcome = "used" | "unused" | "slow" | "lying" | "failed";

/** What one peer has delivered during a fetch. */
export interface ProviderReport {
  readonly peerId: PeerId;
  readonly outcome: ProviderOutcome;
  /** Verified content. */
  readonly receivedBytes: number;
  readonly wrongGroups: number;
  /** Why it was given up. */
  readonly reason: string | undefined;
}

/** How far a fetch has come. The total grows as the sizes of more blobs become known. */
export interface FetchProgress {
  /** The total size of the blobs in this fetch whose size has been proved. */
  readonly byteLength: number;
  readonly presentBytes: number;
}

/** A blob that a fetch has completed, with what each provider contributed. */
export interface FetchedBlob extends AddedBlob {
  /** Content that came from peers in this call. */
  readonly receivedBytes: number;
  readonly providers: readonly ProviderReport[];
}
