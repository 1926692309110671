import type { PeerId } from "@aspenjs/ports";
import type { AddedBlob } from "../store/blob-store.ts";

/**
 * How a provider did in a fetch. `used`: it delivered content. `unused`: the others were enough. `slow`: others
 * delivered what it was asked for. `lying`: it sent wrong content, or claimed a wrong size. `failed`: it rejected the
 * request, or could not be reached.
 */
export type ProviderOutcome = "used" | "unused" | "slow" | "lying" | "failed";

/** What one peer has delivered during a fetch. */
export interface ProviderReport {
  readonly peerId: PeerId;
  readonly outcome: ProviderOutcome;
  /** How many bytes of content from this provider passed verification. */
  readonly receivedBytes: number;
  readonly wrongGroups: number;
  /** Why the provider was given up or counts as lying, if it does. */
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
  /** How many bytes of content came from peers during this call. */
  readonly receivedBytes: number;
  readonly providers: readonly ProviderReport[];
}
