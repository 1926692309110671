import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { AspenNode } from "@aspenjs/cluster";
import { TICKET_FILE_NAME } from "@aspenjs/protocol/internal";
import type { Logger } from "@aspenjs/runtime";
import { replaceFile } from "@aspenjs/runtime/internal/fs";

const POLL_MS = 100;

/**
 * Writes a join ticket and an admin ticket into the data directory of a cluster's first node. A node behind a NAT has
 * no address that an operator could type, so other nodes and clients find it through these tickets.
 */
export async function writeFirstTickets(
  node: AspenNode,
  directory: string,
  logger: Logger,
  ending: AbortSignal,
): Promise<void> {
  const joinFile = join(directory, "join.ticket");
  const adminFile = join(directory, TICKET_FILE_NAME);
  await replaceFile(joinFile, `${node.joinTicket()}\n`);
  logger.log("info", "start the other nodes with this file as --join-ticket-file; it holds the secret", {
    file: joinFile,
  });
  while (!node.hasFoundingId) {
    if (ending.aborted) return;
    await delay(POLL_MS);
  }
  // The tickets are written now that the cluster is initialized, so that they name all members and the founding id.
  await replaceFile(joinFile, `${node.joinTicket()}\n`);
  await replaceFile(adminFile, `${node.issueTicket({ access: "admin" })}\n`);
  logger.log("info", "wrote an admin ticket for clients", { file: adminFile });
}
