import { ClusterSecret } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { isMissingFile, isPresent, readFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { readIdentity } from "@aspenjs/transport/libp2p";
import type { DataPaths } from "../../data-paths.ts";
import { DIRECTORY_VERSION, parseDirectoryRecord } from "../directory/directory-record.ts";
import { parseIdentityRecord, type IdentityRecord } from "../directory/identity-record.ts";
import { readPrivateFile } from "../directory/private-file.ts";
import { parseSecretRecord } from "../secrets/secret-record.ts";
import { unreadableFinding, type Finding } from "./finding.ts";
import { markerOf } from "../directory/foreign-parts.ts";

export interface IdentityExamination {
  /** The parsed identity, or `undefined` if this release cannot read it. */
  readonly record: IdentityRecord | undefined;
  readonly version: number | undefined;
  readonly findings: readonly Finding[];
}

/** Examines `identity.json`. Its permissions are checked elsewhere, and give a separate finding. */
export async function examineIdentity({ identity: path, log, state }: DataPaths): Promise<IdentityExamination> {
  const unknown = { record: undefined, version: undefined };
  try {
    return examineText(path, await readFile(path, "utf8"));
  } catch (error) {
    if (error instanceof AspenError) {
      return { ...unknown, findings: [{ severity: "damage", kind: "identityDamaged", path, problem: error.message }] };
    }
    if (!isMissingFile(error)) {
      const problem = isError(error) ? error.message : String(error);
      return { ...unknown, findings: [unreadableFinding(path, problem)] };
    }
    const hasData =
      (await isPresent(log)) || (await isPresent(state)) || (await isPresent(markerOf({ log, state }, "log")));
    const finding: Finding = hasData
      ? { severity: "damage", kind: "identityMissing", path }
      : { severity: "notice", kind: "neverStarted" };
    return { ...unknown, findings: [finding] };
  }
}

/**
 * Examines the files with cluster secrets, whose damage is reported as damage of the identity. Their permissions are
 * checked elsewhere.
 */
export async function secretFindings({ ownSecret, secrets }: Pick<DataPaths, "ownSecret" | "secrets">) {
  const findings: Extract<Finding, { kind: "identityDamaged" }>[] = [];
  for (const path of [ownSecret, secrets]) {
    try {
      const text = await readPrivateFile(path);
      if (text !== undefined) void (path === secrets ? parseSecretRecord(path, text) : ClusterSecret.parse(text));
    } catch (error) {
      if (AspenError.isCode(error, "forbidden") || systemErrorCode(error) === "EACCES") continue;
      if (!(error instanceof AspenError)) throw error;
      findings.push({ severity: "damage", kind: "identityDamaged", path, problem: `${path} holds no valid secret` });
    }
  }
  return findings;
}

/** Examines the text of `identity.json`. @throws AspenError `corrupt` */
function examineText(path: string, text: string): IdentityExamination {
  const { version, pending } = parseDirectoryRecord(path, text);
  const versionMax = DIRECTORY_VERSION;
  if (version > versionMax) {
    return {
      record: undefined,
      version,
      findings: [{ severity: "damage", kind: "laterVersion", version, versionMax }],
    };
  }
  if (pending !== undefined) {
    return { record: undefined, version, findings: [{ severity: "omission", kind: "upgradeInterrupted" }] };
  }
  const record = parseIdentityRecord(path, text);
  readIdentity(new Uint8Array(Buffer.from(record.privateKey, "base64")));
  return { record, version, findings: [] };
}
