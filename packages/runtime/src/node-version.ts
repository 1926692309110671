// The programs load this file before they know that Node.js can load the rest: it has no imports and no recent syntax.

/** The oldest supported version of Node.js. It must equal `engines` in package.json. */
export const NODE_VERSION_MIN = "26.0.0";

/** Describes why this version of Node.js cannot run the program. */
export function nodeVersionProblem(version: string): string | undefined {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  const [majorMin = 0, minorMin = 0] = NODE_VERSION_MIN.split(".").map(Number);
  if (major > majorMin || (major === majorMin && minor >= minorMin)) return undefined;
  return `this is Node.js ${version}, and ${NODE_VERSION_MIN} or newer is needed; see https://nodejs.org/en/download`;
}
