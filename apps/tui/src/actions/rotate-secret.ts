/**
 * Replaces the cluster secret in two actions: first the members get the new one and both are valid, then the old one is
 * retired. In between, the holders of tickets get new ones.
 */
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { labelOf, type ClusterView } from "../state/cluster-view.ts";
import type { ActionContext, Dialog } from "../state/dialog.ts";
import { ticketCodeLines } from "../view/qr-code.ts";

const POLL_MS = 500;
const KEPT = 'Tickets of documents do not depend on the secret, and stay valid: "aspen doc revoke" ends them.';

export function rotateSecretDialog(view: ClusterView): Dialog {
  return {
    title: "Rotate the cluster secret",
    review: async (_values, { cluster, options }) => {
      const { rotation } = await cluster.client.rotateSecret({ step: "look" }, options);
      if (rotation.phase === "shared") {
        return {
          lines: [
            "Both secrets are valid now. This retires the old one: its client, blob and join tickets stop working at once.",
            KEPT,
            "Issue new tickets to all clients first. The dashboard gets a new ticket of its own, and shows it.",
          ],
          proof: "retire",
        };
      }
      return {
        lines: [
          "Every member gets a new secret. The old one stays valid, so all clients keep their access.",
          "Then issue new tickets to all clients, and rotate again here to retire the old secret.",
        ],
      };
    },
    act: async (_values, context) => {
      const { client } = context.cluster;
      const { rotation } = await client.rotateSecret({ step: "look" }, context.options);
      if (rotation.phase === "shared") return retire(context, rotation.current);
      await share(context, rotation.current, view);
      return {
        kind: "done",
        text: "both secrets are valid; issue new tickets (T), then rotate again to retire the old one",
      };
    },
  };
}

/**
 * Asks the cluster to begin the rotation until every member has stored the new secret. The request is repeated because
 * the leader that made the secret may fail before the others have it.
 */
async function share(
  { cluster, host, signal, options, report }: ActionContext,
  secretName: string,
  view: ClusterView,
): Promise<void> {
  while (!signal.aborted) {
    const { rotation, missing } = await cluster.client.rotateSecret({ step: "begin", secretName }, options);
    if (rotation.phase !== "offered") return;
    const names = missing.map((nodeId) => labelOf(view, nodeId));
    report(`waiting for ${missing.length === 1 ? "node" : "nodes"} ${names.join(", ")} to store the new secret`);
    await sleep(host.clock, POLL_MS, signal);
  }
  throw new AspenError("timeout", "the rotation continues in the cluster", { retryable: false });
}

/**
 * Retires the old secret. The dashboard first reconnects with a new admin ticket, because only a ticket that was made
 * with the new secret may retire the old one.
 */
async function retire({ cluster, host, signal, options, report }: ActionContext, secretName: string) {
  const ticket = await cluster.client.issueTicket({ access: "admin", ...options });
  const before = cluster.client;
  cluster.useTicket(ticket);
  report("connecting with a new ticket");
  while (!signal.aborted && !isReplaced(cluster, before)) await sleep(host.clock, POLL_MS / 10, signal);
  await cluster.client.rotateSecret({ step: "finish", secretName }, options);
  const notes = [
    "The old secret and its client, blob and join tickets are retired. This is a new admin ticket; keep it secret.",
    KEPT,
  ];
  return {
    kind: "page",
    page: { title: "The secret is replaced", notes, text: ticket, code: ticketCodeLines(ticket) },
  } as const;
}

function isReplaced(cluster: ActionContext["cluster"], before: unknown): boolean {
  try {
    return cluster.client !== before;
  } catch (error) {
    if (error instanceof AspenError) return false;
    throw error;
  }
}
