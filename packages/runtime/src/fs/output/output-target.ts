/** What a path that a user has named leads to. */
import type { Stats } from "node:fs";
import { readlink, realpath, stat } from "node:fs/promises";
import { basename, dirname, isAbsolute, join, resolve, sep } from "node:path";
import { AspenError } from "../../errors/aspen-error.ts";
import { ifPresent, systemErrorCode } from "../file-access.ts";
import { missingDirectoryFlags } from "../runtime-flags.ts";

/**
 * The kind of thing at an output path. `path` has its symbolic links resolved; for `missing`, it is where the file will
 * be created.
 */
export type OutputTarget =
  | { readonly kind: "missing"; readonly path: string }
  | { readonly kind: "file" | "directory"; readonly path: string; readonly stats: Stats }
  /** A pipe or a device. */
  | { readonly kind: "stream"; readonly path: string; readonly stats: Stats }
  /** An open file of this process, such as `/dev/stdout` or `/dev/fd/3`. */
  | { readonly kind: "descriptor"; readonly descriptor: number; readonly stats: Stats };

/** The most symbolic links to follow in a row, which is the limit of Linux. */
const LINKS_MAX = 40;
const DESCRIPTOR_PATH = new RegExp(`^/(?:dev|proc/${process.pid}(?:/task/\\d+)?)/fd/(\\d+)$`);

const CAUSES: Readonly<Record<string, string>> = {
  EACCES: "this user lacks the permission",
  EBADF: "the descriptor is not open for writing",
  EINVAL: "its file system does not allow the name",
  EILSEQ: "its file system does not allow the name",
  EISDIR: "it names a directory",
  ELOOP: "its symbolic links form a loop",
  ENAMETOOLONG: "the name is too long",
  ENOENT: "its directory does not exist",
  ENOTDIR: "a part of the path is not a directory",
  ENXIO: "it is a socket, or a device that is not there",
  EPERM: "the system does not permit it",
  EROFS: "its file system is read-only",
};

/** Follows symbolic links, also those that point to nothing yet. @throws AspenError `invalid_request` */
export async function findOutputTarget(path: string): Promise<OutputTarget> {
  try {
    // `stat` comes first, so that the system can refuse links that it distrusts, such as another user's in /tmp.
    const stats = await ifPresent(stat(path));
    const real = await followLinks(path);
    const [, descriptor] = DESCRIPTOR_PATH.exec(real) ?? [];
    if (stats === undefined) {
      if (descriptor !== undefined) throw cannotWrite(path, "EBADF");
      return { kind: "missing", path: real };
    }
    if (descriptor !== undefined) return { kind: "descriptor", descriptor: Number(descriptor), stats };
    if (stats.isDirectory()) return { kind: "directory", path: real, stats };
    return stats.isFile() ? { kind: "file", path: real, stats } : { kind: "stream", path, stats };
  } catch (error) {
    throw outputError(path, error);
  }
}

async function followLinks(start: string): Promise<string> {
  let path = start;
  for (let count = 0; count <= LINKS_MAX; count += 1) {
    const directory = await realpath(dirname(path));
    path = join(directory, basename(path));
    if (DESCRIPTOR_PATH.test(path)) return path;
    const link = await readlink(path).catch((error: unknown) => {
      // Any system error means "not a link" here, because systems use different codes for that. `stat` has reported the
      // errors that matter.
      if (systemErrorCode(error) === "") throw error;
      return undefined;
    });
    if (link === undefined) return path;
    // This avoids `join`, which would remove `..` textually, although `..` after a link means the parent of the link's
    // target.
    path = isAbsolute(link) ? link : `${directory}${sep}${link}`;
  }
  throw cannotWrite(start, "ELOOP");
}

/** Explains an error of the system that the user can avoid with another path. Returns other errors as they are. */
export function outputError(path: string, error: unknown): unknown {
  const code = systemErrorCode(error);
  if (code === "ERR_ACCESS_DENIED") return notPermitted(path, error);
  return code in CAUSES ? cannotWrite(path, code, error) : error;
}

/** Names the flags for the whole folder, because the content is first written under a temporary name beside the path. */
function notPermitted(path: string, cause: unknown): AspenError {
  const flags = missingDirectoryFlags(dirname(resolve(path)));
  const remedy = "no flag allows that, so leave out the path to get the bytes, or run without --permission";
  const problem = flags.length > 0 ? `also needs ${flags.join(" ")}` : `is refused (${String(cause)}); ${remedy}`;
  return new AspenError("forbidden", `under --permission, writing ${path} ${problem}`, { retryable: false, cause });
}

export function cannotWrite(path: string, code: string, cause?: unknown): AspenError {
  return new AspenError("invalid_request", `cannot write ${path}, because ${CAUSES[code]}: ${code}`, { cause });
}

/** @returns false if the call fails with one of these codes */
export async function succeeds(call: Promise<unknown>, codes: readonly string[]): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (codes.includes(systemErrorCode(error))) return false;
    throw error;
  }
}
