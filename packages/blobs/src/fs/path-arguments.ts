import { fileURLToPath } from "node:url";
import { aText, invalidArgument, type ArgumentCheck } from "@aspenjs/runtime/internal";

const A_NAME = aText({ nonEmpty: true });

/** The empty path is refused, because it would mean the working directory, and usually comes from an unset variable. */
export const A_PATH: ArgumentCheck = (value, name) => {
  A_NAME(value, name);
  if ((value as string).includes("\0")) throw invalidArgument(name, "a path without U+0000", value);
};

/** Returns the path of a file, which may also be given as a `file:` URL, as for the functions of Node.js. */
export function filePath(given: unknown): string {
  const path = given instanceof URL && given.protocol === "file:" ? fileURLToPath(given) : given;
  A_PATH(path, "path");
  return path as string;
}
