import { UsageError } from "@aspenjs/operator/internal";

/**
 * An empty path would stand for the working directory. It is more likely an unset variable in a script.
 * @throws UsageError
 */
export function parsePath(text: string): string {
  if (text !== "") return text;
  throw new UsageError("the path is empty; check whether a variable of the shell is unset");
}
