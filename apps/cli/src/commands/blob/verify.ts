import type { BlobVerification, MemberBlobVerification } from "@aspenjs/kv";
import { formatBytes, formatCount } from "@aspenjs/operator/internal";
import type { NodeId } from "@aspenjs/ports";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { limits } from "../../limits.ts";
import type { Report } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";
import { hostColumn, readHostNames, type HostNames } from "../../probe/host-names.ts";
import { showBytes } from "../../output/transfer-progress.ts";
import { watchForInterruption } from "../../terminal/interruption.ts";

type Members = readonly MemberBlobVerification[];

export function blobVerifyCommand(): AspenCommand {
  return new AspenCommand("verify")
    .summary("compare all blobs with their hashes")
    .description(
      "Makes every member compare its blobs with their hashes now, as it does once a week, and waits for the result.\n" +
        "A member fetches what is damaged from the others. Exits with 1 if a blob was damaged, and with 4 if a member does not\n" +
        "answer. Needs an admin ticket.",
    )
    .examples("aspen blob verify")
    .run(verify);
}

async function verify(invocation: Invocation): Promise<ExitCode> {
  const { host } = invocation;
  using interruption = watchForInterruption(host);
  return await invocation.withClient(async (client) => {
    const { blobs } = client;
    const seenBytes = new Map<NodeId, number>();
    let members = await blobs.startVerification();
    const status = showBytes(host, () => sumOf(members, "verifiedBytes"), {
      bytesTotal: () => sumOf(members, "totalBytes"),
    });
    try {
      while (!interruption.signal.aborted && members.some(({ verification }) => verification?.isRunning === true)) {
        await host.wait(limits.verificationPollMs, interruption.signal);
        if (interruption.signal.aborted) break;
        members = withoutRestarted(await blobs.verification(), seenBytes);
      }
    } finally {
      status.end();
    }
    if (interruption.signal.aborted) {
      invocation.hint("aspen: interrupted: the members continue; the same command shows their progress");
      return EXIT_CODES.failed;
    }
    await invocation.print(verificationReport(members, await readHostNames(client)));
    if (sumOf(members, "damagedBlobs") > 0) return EXIT_CODES.failed;
    return members.every(({ verification }) => verification !== undefined) ? EXIT_CODES.ok : EXIT_CODES.unavailable;
  });
}

/**
 * Discards the result of a node that restarted during the verification, which shows in a byte count that has fallen.
 * Such a node has lost its progress, and would otherwise look finished and undamaged.
 */
function withoutRestarted(members: Members, seenBytes: Map<NodeId, number>): Members {
  return members.map((member) => {
    const { nodeId, verification } = member;
    if (verification === undefined) return member;
    const seen = seenBytes.get(nodeId) ?? 0;
    seenBytes.set(nodeId, Math.max(seen, verification.verifiedBytes));
    const hasRestarted = !verification.isRunning && verification.verifiedBytes < seen;
    return hasRestarted ? { nodeId, verification: undefined } : member;
  });
}

function sumOf(members: Members, field: Exclude<keyof BlobVerification, "isRunning">): number {
  return members.reduce((sum, { verification }) => sum + (verification?.[field] ?? 0), 0);
}

function verificationReport(members: Members, names: HostNames): Report {
  const lines = members.map(({ nodeId, verification }) => ({
    nodeId: String(nodeId),
    verifiedBytes: verification?.verifiedBytes ?? null,
    damagedBlobs: verification?.damagedBlobs ?? null,
  }));
  return {
    json: { nodes: lines },
    jsonLines: lines,
    table: (view) =>
      itemTable(lines, view, {
        NODE: ({ nodeId }) => nodeId,
        ...hostColumn(names),
        COMPARED: right(({ verifiedBytes }) => (verifiedBytes === null ? "no answer" : formatBytes(verifiedBytes))),
        "DAMAGED BLOBS": right(({ damagedBlobs }) => (damagedBlobs === null ? "-" : formatCount(damagedBlobs))),
      }),
    raw: () => lines.map(({ nodeId, damagedBlobs }) => `${nodeId}\t${damagedBlobs ?? ""}\n`).join(""),
  };
}
