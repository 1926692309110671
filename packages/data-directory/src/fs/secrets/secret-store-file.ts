import { ClusterSecret } from "@aspenjs/protocol";
import { AspenError, type Logger, type Random } from "@aspenjs/runtime";
import {
  heldFileError,
  isHeldFile,
  isPresent,
  isShortage,
  replaceFile,
  shortageError,
} from "@aspenjs/runtime/internal/fs";
import { dataPaths, type DataPaths } from "../../data-paths.ts";
import type { HeldSecrets, SecretStore } from "../../secret-store.ts";
import { readPrivateFile, throwAsDamage } from "../directory/private-file.ts";
import { readOrCreateSecretFile } from "./secret-file.ts";
import { formatSecretRecord, parseSecretRecord } from "./secret-record.ts";

export interface SecretStoreFileOptions {
  /** The node's data directory, locked by this process. */
  readonly directory: string;
  /** The secret that the node was started with. */
  readonly secret: ClusterSecret;
  readonly logger: Logger;
}

const NO_VALID_SECRET =
  "the cluster replaced its secret while this node was away, and the secret that the node was given is retired; " +
  "start it with the current one, from the data directory of another node or a new join ticket";
const GIVEN_RETIRED =
  "the secret that this node was given is retired; it uses the current one, which it has stored; " +
  "replace the file or setting that holds the retired one";

/**
 * The results of `readOrCreateOwnSecret`. The files cannot tell whether a secret was configured, because `open` also
 * writes a configured one to `cluster.secret`.
 */
const generatedSecrets = new WeakSet<ClusterSecret>();

/**
 * Keeps a node's secrets in `secrets.json` of its data directory. The file does not exist before the cluster replaces
 * its secret: until then the node uses the secret that it is given.
 */
export class SecretStoreFile implements SecretStore {
  /** Whether the node was given no secret, and so uses that of its data directory. */
  readonly isGenerated: boolean;
  readonly #paths: DataPaths;
  #held: HeldSecrets;

  private constructor(paths: DataPaths, given: ClusterSecret, held: HeldSecrets) {
    this.isGenerated = generatedSecrets.has(given);
    this.#paths = paths;
    this.#held = held;
  }

  /**
   * Loads the stored secrets. The given secret is ignored if it was retired, because a retired secret is never accepted
   * again (KS2). If it is unknown, it replaces all stored ones, because an operator has chosen it.
   * @throws AspenError `corrupt`, `forbidden`, `unsupported`; `unauthorized` if the node has no valid secret
   */
  static async open({ directory, secret, logger }: SecretStoreFileOptions): Promise<SecretStoreFile> {
    const paths = dataPaths(directory);
    const text = await readPrivateFile(paths.secrets).catch((error: unknown) => throwAsDamage(paths.secrets, error));
    if (text === undefined) return new SecretStoreFile(paths, secret, { secrets: [secret], retired: [] });
    const file = new SecretStoreFile(paths, secret, parseSecretRecord(paths.secrets, text));
    const { secrets, retired } = file.held;
    const name = secret.name();
    if (retired.includes(name)) {
      if (secrets.length === 0) throw new AspenError("unauthorized", NO_VALID_SECRET);
      const isOwnSecret = await file.#updateOwnSecret();
      if (!isOwnSecret) logger.log("warn", GIVEN_RETIRED, { secret: name });
    } else if (!secrets.some((held) => held.name() === name)) {
      logger.log("info", "the node was given another cluster secret, and uses that one", { secret: name });
      await file.keep({ secrets: [secret], retired });
    }
    return file;
  }

  get held(): HeldSecrets {
    return this.#held;
  }

  async keep(held: HeldSecrets): Promise<void> {
    try {
      await replaceFile(this.#paths.secrets, formatSecretRecord(held));
      this.#held = held;
      await this.#updateOwnSecret();
    } catch (cause) {
      if (cause instanceof AspenError) throw cause;
      if (isShortage(cause)) throw shortageError(cause);
      if (isHeldFile(cause)) throw heldFileError(cause);
      throw new AspenError("internal", `${this.#paths.secrets} cannot be written`, { cause });
    }
  }

  /**
   * Replaces a retired secret in `cluster.secret`, the file that `aspen-node` created for itself.
   * @returns whether it held a retired one
   */
  async #updateOwnSecret(): Promise<boolean> {
    const { secrets, retired } = this.#held;
    const [present] = secrets;
    const text = await readPrivateFile(this.#paths.ownSecret);
    if (text === undefined || present === undefined) return false;
    if (!retired.includes(ClusterSecret.parse(text).name())) return false;
    await replaceFile(this.#paths.ownSecret, `${present.format()}\n`);
    return true;
  }
}

/**
 * Returns the secret for a node that was given none. It is the one in `cluster.secret`, or else the current one in
 * `secrets.json`, or else a new one, which is stored in `cluster.secret`. For automatic backups, a node with
 * this secret counts as one without a configured secret.
 * @throws AspenError `corrupt`, `forbidden`, `unsupported`; `unauthorized` if the node has no valid secret
 */
export async function readOrCreateOwnSecret(directory: string, random: Random): Promise<ClusterSecret> {
  const secret = await findOwnSecret(dataPaths(directory), random);
  generatedSecrets.add(secret);
  return secret;
}

async function findOwnSecret(paths: DataPaths, random: Random): Promise<ClusterSecret> {
  const text = (await isPresent(paths.ownSecret)) ? undefined : await readPrivateFile(paths.secrets);
  if (text === undefined) {
    return readOrCreateSecretFile(paths.ownSecret, random).catch((error: unknown) =>
      throwAsDamage(paths.ownSecret, error),
    );
  }
  const [present] = parseSecretRecord(paths.secrets, text).secrets;
  if (present === undefined) throw new AspenError("unauthorized", NO_VALID_SECRET);
  return present;
}
