/** Lets the user change content in the editor of their choice, as `git commit` does. */
import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { PRIVATE_FILE_MODE, systemErrorCode, temporaryFolder } from "@aspenjs/runtime/internal/fs";
import { UsageError } from "@aspenjs/operator/internal";
import { limits } from "../limits.ts";

export interface EditorOptions {
  readonly variables: Readonly<Record<string, string | undefined>>;
  readonly content: Uint8Array;
  readonly fileName: string;
}

/**
 * Opens the content in the user's editor, and resolves with the edited content when the editor exits.
 * @throws UsageError if the editor fails
 */
export async function editContent({ variables, content, fileName }: EditorOptions): Promise<Uint8Array> {
  const directory = await mkdtemp(join(temporaryFolder(), "aspen-edit-"));
  try {
    const path = join(directory, safeFileName(fileName));
    await writeFile(path, content, { mode: PRIVATE_FILE_MODE });
    await runEditor(variables, path);
    const { size } = await stat(path);
    if (size > limits.editedFileBytesMax) throw new UsageError("the edited file is too large for a value");
    return new Uint8Array(await readFile(path));
  } catch (error) {
    if (systemErrorCode(error) === "") throw error;
    throw new UsageError(`the value cannot be edited: ${error instanceof Error ? error.message : String(error)}`);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

function runEditor(variables: EditorOptions["variables"], path: string): Promise<void> {
  const editor = [variables["VISUAL"], variables["EDITOR"]].find((name) => name !== undefined && name !== "");
  // The editor runs through a shell because the variable may hold arguments, as in "code --wait". On Unix the path is
  // passed as `$1`, so that the shell does not interpret it.
  return new Promise((resolve, reject) => {
    const options = { stdio: "inherit", env: variables } as const;
    const child =
      process.platform === "win32"
        ? spawn(`${editor ?? "notepad"} "${path}"`, { ...options, shell: true })
        : spawn("/bin/sh", ["-c", `${editor ?? "vi"} "$1"`, "sh", path], options);
    child.once("error", reject);
    child.once("exit", (code, signal) => {
      if (code === 0) return resolve();
      reject(new UsageError(`the editor ended with ${signal ?? `code ${code}`}; nothing was changed`));
    });
  });
}

/** Makes a safe file name from the end of a key. It keeps the extension, by which editors choose their highlighting. */
function safeFileName(name: string): string {
  const tail = name.slice(name.lastIndexOf("/") + 1);
  return (
    tail
      .replaceAll(/[^\w.-]/g, "_")
      .replace(/^\.+/, "")
      .slice(-64) || "value"
  );
}
