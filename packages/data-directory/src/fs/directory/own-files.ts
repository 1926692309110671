import { chmod, lstat } from "node:fs/promises";
import { join } from "node:path";
import { ifChangeable, ignoreInGit } from "@aspenjs/runtime/internal/fs";

const SECRET_FILES = ["identity.json", "secrets.json", "cluster.secret", "ticket", "join.ticket"];
/**
 * The patterns for `.gitignore`. They are not simply `*`, because a program may keep its own files in the directory.
 */
const IGNORED = [
  ...[...SECRET_FILES, "node.json", "node.address", "peers.book"].flatMap((name) => [name, `${name}.new*`]),
  ...["node.lock*", "log/", "state/", "blobs/", "documents/", "upgrade/", "*-recovery*/"],
];

/** Keeps the secrets and data of a node out of git. */
export function hideFromGit(directory: string): Promise<void> {
  return ignoreInGit(directory, IGNORED);
}

/**
 * Makes the secret files private again. With an `fsGroup`, Kubernetes opens all files of a volume to that group at each
 * mount.
 */
export async function closeToGroup(directory: string): Promise<void> {
  for (const path of SECRET_FILES.map((name) => join(directory, name))) {
    // An error is ignored here, because opening the directory later reports an unreachable file, with advice.
    const stats = await lstat(path).catch(() => undefined);
    const isOwn = stats?.isFile() === true && [stats.uid, 0].includes(process.geteuid?.() ?? -1);
    if (isOwn && (stats.mode & 0o777) === 0o660) await ifChangeable(chmod(path, 0o600));
  }
}
