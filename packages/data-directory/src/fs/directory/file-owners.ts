/**
 * Keeps file ownership right when root runs an offline command on the directory of a node that runs as another user.
 * Files that the command replaces keep their owner and mode, and new files go to the node's user.
 */
import type { Stats } from "node:fs";
import { chmod, lchown, lstat, readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { ifChangeable, ifPresent, open, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { dataPaths } from "../../data-paths.ts";

const ROOT_ID = 0;
const PERMISSION_BITS = 0o7777;
/** The names that a node and the offline commands write. Other files, such as `lost+found`, are left alone. */
const WRITTEN =
  /^(identity\.json.*|secrets\.json|cluster\.secret|ticket|peers\.book|node\.json|node\.address|node\.lock|log|state|blobs|documents|upgrade|(before|undone)-recovery(-\d+)?)$/;
/** The names that offline commands replace with new files, whose owners and modes must therefore be recorded first. */
const REPLACED = /^(identity\.json|log|state)$/;

type Owner = Pick<Stats, "uid" | "gid">;
type Visit = (path: string, stats: Stats) => Promise<void> | void;

export class FileOwners {
  /** The user and group that the node runs as, judging by the owner of its files. */
  readonly owner: Owner;
  readonly #directory: string;
  readonly #before = new Map<string, Stats>();

  private constructor(directory: string, owner: Owner) {
    this.#directory = directory;
    this.owner = owner;
  }

  /** Records the current owners and modes of the files in a data directory, which must exist. */
  static async note(directory: string): Promise<FileOwners> {
    const owners = new FileOwners(directory, await findOwner(directory));
    await owners.#walk(directory, REPLACED, (path, stats) => void owners.#before.set(path, stats));
    return owners;
  }

  /**
   * Restores the recorded owners and modes. Files that belong to root, also from an earlier command, go to the node's
   * user.
   */
  restore(): Promise<void> {
    return this.#walk(this.#directory, WRITTEN, (path, stats) => this.#give(this.#directory, path, stats));
  }

  /** Gives staged files the owners and modes of those that they will replace. */
  prepareStaged(): Promise<void> {
    const { staging } = dataPaths(this.#directory);
    return this.#walk(staging, /./, (path, stats) => this.#give(staging, path, stats));
  }

  /** Gives a file or folder that this process has just created to the node's user, if this process runs as root. */
  async giveNew(path: string): Promise<void> {
    if (process.geteuid?.() === ROOT_ID) await changeOwner(path, this.owner);
  }

  async #give(root: string, path: string, stats: Stats): Promise<void> {
    const before = this.#before.get(path);
    const isLeftToRoot = (before ?? stats).uid === ROOT_ID && this.owner.uid !== ROOT_ID;
    const { uid, gid } = isLeftToRoot ? this.owner : (before ?? stats);
    if (uid !== stats.uid || gid !== stats.gid) await changeOwner(join(root, path), { uid, gid });
    if (before !== undefined && before.mode !== stats.mode && before.isFile() && stats.isFile()) {
      await ifChangeable(chmod(join(root, path), before.mode & PERMISSION_BITS));
    }
  }

  async #walk(root: string, names: RegExp, visit: Visit): Promise<void> {
    const visitTree = async (path: string): Promise<void> => {
      const stats = await ifPresent(lstat(join(root, path)));
      if (stats === undefined) return;
      if (!stats.isSymbolicLink()) await visit(path, stats);
      // A top-level symbolic link is followed, because the log or the state may be on another disk. Its target must
      // belong to the node's user, so that a link cannot make root give away another user's files.
      const target = stats.isSymbolicLink() ? await ifPresent(stat(join(root, path))) : stats;
      const isOwnLink = !path.includes("/") && target?.uid === this.owner.uid;
      if (target?.isDirectory() !== true || (stats.isSymbolicLink() && !isOwnLink)) return;
      for (const name of await namesIn(join(root, path))) await visitTree(`${path}/${name}`);
    };
    for (const name of await namesIn(root)) if (names.test(name)) await visitTree(name);
  }
}

/**
 * Runs `work` as the node's user if this process runs as root, so that even `kill -9` leaves no file that the node
 * cannot open. That changes the effective user of the whole process. The process stays root if the node's user cannot
 * read the directory or this program, as with a container's volume. The commands then change the owner of each file as
 * they finish it.
 */
export function asOwnerOfDataDirectory<Result>(directory: string, work: () => Promise<Result>): Promise<Result> {
  return asOwnerOrReader(directory, [], work);
}

/** Works like `asOwnerOfDataDirectory`, but also stays root if the node's user cannot read one of these paths. */
export async function asOwnerOrReader<Result>(
  directory: string,
  paths: readonly string[],
  work: () => Promise<Result>,
): Promise<Result> {
  const found = await ifPresent(stat(directory));
  if (process.geteuid?.() !== ROOT_ID || found?.isDirectory() !== true) return work();
  const owners = await FileOwners.note(directory);
  if (owners.owner.uid === ROOT_ID || owners.owner.uid !== found.uid) return work();
  await owners.restore();
  const groupId = process.getegid?.() ?? ROOT_ID;
  const becomeRoot = (): void => {
    process.seteuid?.(ROOT_ID);
    process.setegid?.(groupId);
  };
  try {
    process.setegid?.(owners.owner.gid);
    process.seteuid?.(owners.owner.uid);
    // The default is for a CommonJS bundle, which has no `import.meta`.
    const { filename: ownFile = process.execPath } = import.meta as Partial<ImportMeta>;
    const reached = await Promise.all([resolve(directory), ownFile, process.execPath, ...paths].map(canRead));
    if (reached.includes(false)) becomeRoot();
    return await work();
  } finally {
    becomeRoot();
    await owners.restore();
  }
}

async function findOwner(directory: string): Promise<Owner> {
  const { identity, log, state } = dataPaths(directory);
  const found = await Promise.all([identity, log, state].map((path) => ifPresent(stat(path))));
  const parts = found.filter((stats) => stats !== undefined);
  return parts.find(({ uid }) => uid !== ROOT_ID) ?? parts[0] ?? (await stat(directory));
}

async function changeOwner(path: string, { uid, gid }: Owner): Promise<void> {
  // A file system that shows one owner for all files may refuse even a `chown` that changes nothing.
  const stats = await ifPresent(lstat(path));
  if (stats?.uid === uid && stats.gid === gid) return;
  try {
    await ifPresent(lchown(path, uid, gid));
  } catch (error) {
    // `EPERM` is ignored unless this is root, because only root can change owners. Another user who may write the
    // directory creates files that the node can use.
    if (systemErrorCode(error) !== "EPERM" || process.geteuid?.() === ROOT_ID) throw error;
  }
}

/** Whether the effective user can read the path. It opens the path, because `access` would check the real user. */
async function canRead(path: string): Promise<boolean> {
  try {
    await (await open(path, "r")).close();
    return true;
  } catch (error) {
    if (systemErrorCode(error) === "EACCES") return false;
    throw error;
  }
}

/** Lists a folder without `lost+found`, which belongs to root, and exists if the folder is a mount point. */
async function namesIn(folder: string): Promise<readonly string[]> {
  return ((await ifPresent(readdir(folder))) ?? []).filter((name) => name !== "lost+found");
}
