import { AspenError, type Random } from "@aspenjs/runtime";
import { assertNoTicket, createFile } from "@aspenjs/runtime/internal/fs";
import { ClusterSecret } from "@aspenjs/protocol";
import { withoutOwnSecrets } from "@aspenjs/runtime/internal";
import { readPrivateFile } from "../directory/private-file.ts";

/**
 * Reads the cluster secret from a file that must exist, and that only its owner may read.
 * @throws AspenError `not_found`, `forbidden`, `invalid_request`
 */
export async function readSecretFile(path: string): Promise<ClusterSecret> {
  assertNoTicket(path);
  const text = await readPrivateFile(path);
  if (text === undefined) {
    const remedy =
      'use the file of the other nodes, or create one for a new cluster: "openssl rand -hex 32" prints a secret';
    throw new AspenError("not_found", `there is no cluster secret at ${withoutOwnSecrets(path)}; ${remedy}`);
  }
  return ClusterSecret.parse(text);
}

/**
 * Reads the cluster secret from a file, or creates the file with a new secret.
 * @throws AspenError `forbidden`, `invalid_request`
 */
export async function readOrCreateSecretFile(path: string, random: Random): Promise<ClusterSecret> {
  assertNoTicket(path);
  const text = await readPrivateFile(path);
  if (text !== undefined) return ClusterSecret.parse(text);
  const secret = ClusterSecret.generate(random);
  // If another process has created the file in the meantime, its secret is used.
  const isCreated = await createFile(path, `${secret.format()}\n`);
  return isCreated ? secret : readSecretFile(path);
}
