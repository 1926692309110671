/** What the programs of the last release rely on. Programs of the releases before it have no promise. */
import { readFileSync } from "node:fs";
import { releasedFile } from "./releases.ts";

export const LAST_RELEASE = "0.8.0";

interface DocumentedNames {
  readonly values: readonly string[];
  readonly types: readonly string[];
}

export function programFile(name: string): string {
  return releasedFile(LAST_RELEASE, name);
}

/** Returns each entry point with those of its names that the manual or a README of the last release shows. */
export function documentedNames(): [string, DocumentedNames][] {
  const text = readFileSync(programFile("documented-names.json"), "utf8");
  return Object.entries(JSON.parse(text) as Record<string, DocumentedNames>);
}

/** Returns the names of fields and methods that the manual or a README of the last release shows. */
export function documentedMembers(): string[] {
  return JSON.parse(readFileSync(programFile("documented-members.json"), "utf8")) as string[];
}
