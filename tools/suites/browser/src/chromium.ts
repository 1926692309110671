import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";

/** The environment variable that gives the path of Chromium, if it is not on the `PATH`. */
const CHROMIUM_VARIABLE = "ASPEN_CHROMIUM";
const NAMES = ["chromium", "chromium-browser", "google-chrome"];

export const NO_CHROMIUM = `Chromium is not on the PATH, and ${CHROMIUM_VARIABLE} is not set`;

/** These flags keep Chromium from contacting its vendor's services at every start. */
export const QUIET_FLAGS = [
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

/**
 * Returns the path of Chromium. A path from `ASPEN_CHROMIUM` is not checked, so that a wrong one fails the tests
 * instead of skipping them.
 */
export function findChromium(): string | undefined {
  const named = process.env[CHROMIUM_VARIABLE] ?? "";
  if (named !== "") return named;
  const folders = (process.env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  return NAMES.flatMap((name) => folders.map((folder) => join(folder, name))).find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
