/**
 * Why a member does not answer, as far as other machines can tell. A machine that is off, a cut network and a frozen
 * process all look like silence, unless another node still hears the member or its machine refuses the connection.
 */
import type { PeerContact } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";

export type UnreachableCause =
  /** Other nodes still hear the member, so the network between it and this machine is cut. */
  | { readonly kind: "cutOff"; readonly heardBy: readonly NodeId[] }
  /** The member's machine refuses the connection, so no process listens there. */
  | { readonly kind: "processGone" }
  /** The member has answered, and refused the ticket. That says nothing about its health. */
  | { readonly kind: "ticketRefused" }
  /** The member has answered that it serves as many clients as it may. */
  | { readonly kind: "full" }
  | { readonly kind: "silent" }
  | { readonly kind: "unclear" };

/** The result of another node's last contact with the member. */
export interface ContactReport {
  readonly by: NodeId;
  readonly contact: PeerContact;
}

export function unreachableCause(ownContact: PeerContact, reports: readonly ContactReport[]): UnreachableCause {
  const heardBy = reports.filter(({ contact }) => contact === "answering").map(({ by }) => by);
  if (heardBy.length > 0) return { kind: "cutOff", heardBy };
  const contacts = [ownContact, ...reports.map(({ contact }) => contact)];
  if (contacts.includes("refused")) return { kind: "processGone" };
  return { kind: contacts.includes("silent") ? "silent" : "unclear" };
}

/** Whether the cause shows that the member runs, although this machine has got no status from it. */
export function showsRunning({ kind }: UnreachableCause): boolean {
  return kind === "cutOff" || kind === "ticketRefused" || kind === "full";
}

/** Describes the cause in words that complete a sentence starting with "node 3". */
export function unreachableCauseText(cause: UnreachableCause): string {
  return namedCauseText(cause, String);
}

/** Like `unreachableCauseText`, with the names that `nameOf` gives to other nodes. */
export function namedCauseText(cause: UnreachableCause, nameOf: (nodeId: NodeId) => string): string {
  switch (cause.kind) {
    case "cutOff":
      return `answers node ${cause.heardBy.map(nameOf).join(", ")}, but not this machine: the network between them is cut`;
    case "processGone":
      return "is not running: its machine refuses the connection";
    case "ticketRefused":
      return "runs, but refuses the ticket";
    case "full":
      return "runs, but accepts no more clients";
    case "silent":
      return "is silent: its machine is off or unreachable, or its process is frozen";
    case "unclear":
      return "is unreachable";
  }
}
