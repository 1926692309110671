import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Logger } from "@aspenjs/api";
import type { AspenNode } from "@aspenjs/cluster";
import { TICKET_FILE_NAME } from "@aspenjs/protocol/internal";
import { replaceFile } from "@aspenjs/runtime/internal/fs";

const POLL_MS = 100;

/** Nodes behind routers have no address that could be typed, so the first one writes the tickets that lead to it. */
export async function writeFirstTickets(node: AspenNode, directory: string, logger: Logger): Promise<void> {
  const [joinFile, adminFile] = [join(directory, "join.ticket"), join(directory, TICKET_FILE_NAME)];
  await replaceFile(joinFile, `${node.joinTicket()}\n`);
  logger.log("info", "start the other nodes with this file as --join-ticket-file; it holds the secret", {
    file: joinFile,
  });
  while (!node.isInitialized) await delay(POLL_MS, undefined, { ref: false });
  // Now they name all members.
  await replaceFile(joinFile, `${node.joinTicket()}\n`);
  await replaceFile(adminFile, `${node.issueTicket({ access: "admin" })}\n`);
  logger.log("info", "wrote an admin ticket for clients", { file: adminFile });
}
