import { UsageError } from "@aspenjs/operator/internal";

/**
 * Refuses an empty path, which would mean the working directory but is more likely an unset variable in a script.
 * @throws UsageError
 */
export function parsePath(text: string): string {
  if (text !== "") return text;
  throw new UsageError("the path is empty; check whether a variable of the shell is unset");
}
