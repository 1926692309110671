/** The oldest peers that this release works with, and the errors that tell older ones what to do. SPEC.md, section 2. */
import { AspenError, type ErrorDetails } from "@aspenjs/runtime";
import { LARGE_VALUES } from "../blobs/blob-operations.ts";

const OLDEST_RELEASE = "0.8.0";

/** What every client lists in `exchangeFeatures`. A client that lists less would misread values and log entries. */
export const CLIENT_FEATURES: readonly string[] = [LARGE_VALUES, "writeLevel1"];

/** What every node lists, to its clients and to other members. */
export const NODE_FEATURE = "writeLevel6";

/**
 * A node that lists this feature takes requests and streams of version 2, whose entries may have an `expiry`. Each request
 * and stream says its own version, because the local callers of a node share its connections to other members.
 */
export const DEADLINES_FEATURE = "writeLevel7";
export const DEADLINES_VERSION = 2;

/** What a client that sends a retired request, or opens a retired stream, must do. */
export const UPGRADE_CLIENT = `this client is too old for the cluster. Upgrade it to release ${OLDEST_RELEASE} or later`;

/** What the user of a client must do if a node is too old for it. */
export const UPGRADE_NODES = `upgrade the nodes to release ${OLDEST_RELEASE} or later`;

/**
 * The error for a client that has not listed `CLIENT_FEATURES`. Its code makes a client whose exchange of features has
 * got lost repeat its hello and that exchange.
 */
export function clientTooOldError(): AspenError {
  const details = { reason: "tooOld", outcome: "not_applied" };
  return new AspenError("unauthorized", `${UPGRADE_CLIENT}, which sends exchangeFeatures after its hello`, { details });
}

/** The error of a client for a node that lacks `NODE_FEATURE`, or does not know a request of the handshake. */
export function nodeTooOldError(details: ErrorDetails = {}): AspenError {
  const message = `the node is too old for this client; ${UPGRADE_NODES}`;
  return new AspenError("unsupported", message, { details: { ...details, reason: "tooOld" } });
}

/** The error of a node for another node that runs a release before the oldest one. */
export function memberTooOldError(nodeId: number | undefined): AspenError {
  const message =
    `${nodeId === undefined ? "a node" : `node ${nodeId}`} runs a release before ${OLDEST_RELEASE}, which is too old to work with this one. ` +
    "Do not upgrade one node at a time, because the cluster would lose its quorum. Stop all nodes, upgrade them, and start them";
  return new AspenError("unsupported", message, { details: { reason: "tooOld", outcome: "not_applied" } });
}

/** Whether the error says that one of two peers is too old for the other. */
export function isTooOld({ details }: AspenError): boolean {
  return details["reason"] === "tooOld";
}
