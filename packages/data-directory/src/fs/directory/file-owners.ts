/**
 * Operators run offline commands as root, and the node as another user. Files that such a command replaces keep their
 * owner and mode, and new ones go to the user of the node.
 */
import type { Stats } from "node:fs";
import { chmod, lchown, lstat, open, readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { ifPresent, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { dataPaths } from "../../data-paths.ts";

const ROOT_ID = 0;
const PERMISSION_BITS = 0o7777;
/** What a node and offline commands write. Other files, such as `lost+found`, are left alone. */
const WRITTEN =
  /^(identity\.json.*|secrets\.json|cluster\.secret|ticket|peers\.book|node\.json|node\.address|node\.lock|log|state|blobs|documents|upgrade|(before|undone)-recovery(-\d+)?)$/;
/** What they replace under the same name. */
const REPLACED = /^(identity\.json|log|state)$/;

type Owner = Pick<Stats, "uid" | "gid">;
type Visit = (path: string, stats: Stats) => Promise<void> | void;

export class FileOwners {
  /** The user of the node. */
  readonly owner: Owner;
  readonly #directory: string;
  readonly #before = new Map<string, Stats>();

  private constructor(directory: string, owner: Owner) {
    this.#directory = directory;
    this.owner = owner;
  }

  /** @param directory must exist */
  static async note(directory: string): Promise<FileOwners> {
    const owners = new FileOwners(directory, await findOwner(directory));
    await owners.#walk(directory, REPLACED, (path, stats) => void owners.#before.set(path, stats));
    return owners;
  }

  /** Also gives the user of the node the files that an earlier command has left to root. */
  restore(): Promise<void> {
    return this.#walk(this.#directory, WRITTEN, (path, stats) => this.#give(this.#directory, path, stats));
  }

  /** Gives staged files the owners and modes of those that they will replace. */
  prepareStaged(): Promise<void> {
    const { staging } = dataPaths(this.#directory);
    return this.#walk(staging, /./, (path, stats) => this.#give(staging, path, stats));
  }

  /** For a file or folder that this process has just created. */
  async giveNew(path: string): Promise<void> {
    if (process.geteuid?.() === ROOT_ID) await changeOwner(path, this.owner);
  }

  async #give(root: string, path: string, stats: Stats): Promise<void> {
    const before = this.#before.get(path);
    const isLeftToRoot = (before ?? stats).uid === ROOT_ID && this.owner.uid !== ROOT_ID;
    const { uid, gid } = isLeftToRoot ? this.owner : (before ?? stats);
    if (uid !== stats.uid || gid !== stats.gid) await changeOwner(join(root, path), { uid, gid });
    if (before !== undefined && before.mode !== stats.mode && before.isFile() && stats.isFile()) {
      await chmod(join(root, path), before.mode & PERMISSION_BITS);
    }
  }

  async #walk(root: string, names: RegExp, visit: Visit): Promise<void> {
    const visitTree = async (path: string): Promise<void> => {
      const stats = await ifPresent(lstat(join(root, path)));
      if (stats === undefined) return;
      if (!stats.isSymbolicLink()) await visit(path, stats);
      // A part may be a link to another disk. A link to another user's files must not make root give those away.
      const target = stats.isSymbolicLink() ? await ifPresent(stat(join(root, path))) : stats;
      const isOwnLink = !path.includes("/") && target?.uid === this.owner.uid;
      if (target?.isDirectory() !== true || (stats.isSymbolicLink() && !isOwnLink)) return;
      for (const name of await namesIn(join(root, path))) await visitTree(`${path}/${name}`);
    };
    for (const name of await namesIn(root)) if (names.test(name)) await visitTree(name);
  }
}

/**
 * If root runs this process, it does the work as the user of the node, so that even `kill -9` leaves no file that this user
 * cannot open. That changes the effective user of the whole process. It stays root if that user cannot reach the directory
 * or this program, as with the volume of a container; the commands then hand over their files as they finish them.
 */
export async function asOwnerOfDataDirectory<Result>(directory: string, work: () => Promise<Result>): Promise<Result> {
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
    // A CommonJS bundle has no `import.meta`.
    const { filename: ownFile = process.execPath } = import.meta as Partial<ImportMeta>;
    const reached = await Promise.all([resolve(directory), ownFile, process.execPath].map(canRead));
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
  try {
    await ifPresent(lchown(path, uid, gid));
  } catch (error) {
    // Only root can give files away. Other users could write the directory, so the node can use their files.
    if (systemErrorCode(error) !== "EPERM" || process.geteuid?.() === ROOT_ID) throw error;
  }
}

/** `access` would check the real user, not the effective one. */
async function canRead(path: string): Promise<boolean> {
  try {
    await (await open(path, "r")).close();
    return true;
  } catch (error) {
    if (systemErrorCode(error) === "EACCES") return false;
    throw error;
  }
}

/** A part on a disk of its own has a `lost+found`, which belongs to root. */
async function namesIn(folder: string): Promise<readonly string[]> {
  return ((await ifPresent(readdir(folder))) ?? []).filter((name) => name !== "lost+found");
}
