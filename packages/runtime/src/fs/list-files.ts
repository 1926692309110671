import { isUtf8 } from "node:buffer";
import { readdir } from "node:fs/promises";
import { sep } from "node:path";
import { AspenError } from "../errors/aspen-error.ts";

/** An entry of a directory that is not stored, with the reason. */
export interface OmittedFile {
  /** Its path in the directory. A byte that is not UTF-8 is shown as `\xNN`. A directory stands for all that is in it. */
  readonly name: string;
  /** `special`: a symbolic link, a pipe, a socket or a device. `name`: its name cannot be stored. */
  readonly kind: "special" | "name";
  readonly message: string;
}

/** The files that {@link listFiles} found in a tree, and the entries that it left out. */
export interface FileListing {
  /** The paths of the regular files, with `/` between their parts, sorted by their bytes. */
  readonly names: readonly string[];
  readonly omitted: readonly OmittedFile[];
}

/**
 * Lists the regular files below a directory, without following symbolic links.
 * @param assertName throws an `AspenError` for a name that the caller cannot store
 */
export async function listFiles(root: string, assertName: (name: string) => void): Promise<FileListing> {
  const names: Buffer[] = [];
  const omitted: OmittedFile[] = [];
  const prefixes = [""];
  for (const prefix of prefixes) {
    // Names are read as bytes, because Node.js would replace bytes that are not UTF-8, and the name would then lead to
    // no file or a wrong one.
    for (const entry of await readdir(`${root}${sep}${prefix}`, { withFileTypes: true, encoding: "buffer" })) {
      const isText = isUtf8(entry.name);
      const name = prefix + (isText ? entry.name.toString() : escapeBytes(entry.name));
      if (!entry.isFile() && !entry.isDirectory()) {
        omitted.push({ name, kind: "special", message: `${JSON.stringify(name)} is not a regular file` });
        continue;
      }
      const message = isText ? problemOf(name, assertName) : `the name "${name}" is not UTF-8`;
      if (message !== undefined) omitted.push({ name, kind: "name", message });
      else if (entry.isDirectory()) prefixes.push(`${name}/`);
      else names.push(Buffer.from(name));
    }
  }
  return { names: names.toSorted((left, right) => left.compare(right)).map(String), omitted };
}

function problemOf(name: string, assertName: (name: string) => void): string | undefined {
  try {
    assertName(name);
    return undefined;
  } catch (error) {
    if (error instanceof AspenError) return error.message;
    throw error;
  }
}

function escapeBytes(name: Buffer): string {
  return name.toString("latin1").replace(/[\x80-\xff]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`);
}
