import { realpathSync } from "node:fs";
import { delimiter, isAbsolute, join, sep } from "node:path";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { commandWord } from "../../terminal/command-word.ts";

/**
 * Returns the shell line that defines `aspen` in a new terminal, or `undefined` if this program is already on the path.
 */
export function shellAlias(searchPath: string): string | undefined {
  const main = realpathSync(process.argv[1] ?? "");
  if (findInstalledCommand("aspen", searchPath) === main) return undefined;
  const isSource = import.meta.url.endsWith(".ts");
  const words = [process.execPath, ...(isSource ? ["--conditions=@aspenjs/source"] : []), main];
  const command = words.map((word) => commandWord(word)).join(" ");
  if (process.platform === "win32") return `function aspen { & ${command} @args }    # in PowerShell`;
  return `alias aspen=${commandWord(command)}`;
}

/**
 * Returns the file that a new terminal would run for this command. Folders in `node_modules` are skipped, because `npx`
 * and package scripts add them to the search path only for their own processes.
 */
function findInstalledCommand(command: string, searchPath: string): string | undefined {
  const folders = searchPath.split(delimiter).filter((folder) => isAbsolute(folder));
  for (const folder of folders.filter((each) => !each.split(sep).includes("node_modules"))) {
    try {
      return realpathSync(join(folder, command));
    } catch (error) {
      // The command is not in this folder, so the search goes on with the next.
      if (systemErrorCode(error) === "") throw error;
    }
  }
  return undefined;
}
