import { realpathSync } from "node:fs";
import { delimiter, isAbsolute, join, sep } from "node:path";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { commandWord } from "../../terminal/command-word.ts";

/** The line that defines `aspen` in a new terminal. `undefined` if the command is there without it. */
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
 * The file that a new terminal runs for this command. `npx` and the scripts of a package put the folders of its
 * `node_modules` in front of the search path for their own processes only.
 */
function findInstalledCommand(command: string, searchPath: string): string | undefined {
  const folders = searchPath.split(delimiter).filter((folder) => isAbsolute(folder));
  for (const folder of folders.filter((each) => !each.split(sep).includes("node_modules"))) {
    try {
      return realpathSync(join(folder, command));
    } catch (error) {
      // It is not in this folder.
      if (systemErrorCode(error) === "") throw error;
    }
  }
  return undefined;
}
