import type { BlobRepairs, NodeObservation, PeerContact, StateDetails } from "@aspenjs/kv";
import { contactOfFailure } from "@aspenjs/kv/internal";
import type { NodeMetrics } from "@aspenjs/ports";
import { deniesMembership } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { unreachableCause, type ContactReport, type UnreachableCause } from "./unreachable-cause.ts";

/** The result of a request for the metrics of one node. */
export type Probe =
  | {
      readonly kind: "answered";
      readonly metrics: NodeMetrics;
      /** What the node observes of its peers and its disk. It is `undefined` if the node does not support that request. */
      readonly observation: NodeObservation | undefined;
      /** Damage that the node has found in its state. */
      readonly damage: string | undefined;
      /** The counts of damaged and repaired blobs. It is `undefined` if the node does not report them. */
      readonly blobRepairs?: BlobRepairs | undefined;
      readonly details?: StateDetails | undefined;
      /** Documents for which the copying of keys makes no progress. Only the leader knows them. */
      readonly stuckDocuments?: readonly StuckDocument[];
      /** Documents for which this node or a connected peer holds back changes or lacks content, with the reasons. */
      readonly heldBackDocuments?: readonly { readonly name: string; readonly reasons: readonly string[] }[];
    }
  | {
      readonly kind: "unreachable";
      readonly code: string;
      readonly reason: string;
      readonly contact: Exclude<PeerContact, "answering">;
      /** The node has answered that it was removed from the cluster. */
      readonly isRemoved: boolean;
    };

export interface StuckDocument {
  readonly name: string;
  readonly direction: "export" | "import";
  readonly problem: string;
}

export type Answered = Extract<Probe, { readonly kind: "answered" }>;
export type Unreachable = Extract<Probe, { readonly kind: "unreachable" }>;

export function unreachableAfter(error: AspenError): Unreachable {
  const root = rootCauseOf(error);
  return {
    kind: "unreachable",
    code: error.code,
    reason: root.message,
    contact: contactOfFailure(error),
    isRemoved: root instanceof AspenError && deniesMembership(root),
  };
}

/** Tells a node that has answered and refused the ticket from one that has given no answer. */
export function absenceOf({ code, isRemoved }: Unreachable): "ticketRefused" | "notReached" {
  return !isRemoved && (code === "unauthorized" || code === "forbidden") ? "ticketRefused" : "notReached";
}

/** Explains a failed probe by the node's own response if it gave one, and otherwise by what other nodes have seen. */
export function causeOfFailure(failure: Unreachable, reports: readonly ContactReport[] = []): UnreachableCause {
  if (absenceOf(failure) === "ticketRefused") return { kind: "ticketRefused" };
  return failure.code === "resource_exhausted" ? { kind: "full" } : unreachableCause(failure.contact, reports);
}

const CAUSES_MAX = 10;

function rootCauseOf(error: Error): Error {
  let root = error;
  for (let depth = 0; depth < CAUSES_MAX && isError(root.cause); depth += 1) root = root.cause;
  return root;
}
