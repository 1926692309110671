/**
 * Checks `examples/notes` with the installed package: its types, an esbuild bundle, and both Vite servers in Chromium.
 */
import { join } from "node:path";
import { findChromium, NO_CHROMIUM } from "../suites/browser/src/chromium.ts";
import { Profile } from "../suites/browser/src/profile.ts";
import type { Installation } from "../docs/manual/installation.ts";
import { copyNotes, freePortFlags, startNotes, type NotesCopy } from "../docs/manual/notes-example.ts";
import { check, record } from "./checks.ts";
import { bundleForPage, kilobytes } from "./page-bundles.ts";

/** The compiler's arguments for checking the page's code, which must compile without the types of Node.js. */
const TYPE_CHECK = ["src/main.ts", "--strict", "--noEmit", "--module", "preserve", "--allowImportingTsExtensions"];
/** Matches the warning that `open` prints when a busy machine starts the node slowly. The check ignores it. */
const SLOW_START = /^\(node:\d+\) AspenWarning: open in .* is still waiting: .*\n(\(Use `node --trace-warnings.*\n)?/gm;

export async function checkNotesExample(installation: Installation): Promise<void> {
  const copy = copyNotes(installation);
  const options = { cwd: copy.directory };
  // Vite's templates do not set the condition `browser`, so their projects get the types of the entry for Node.js.
  await check("types of the notes page, with skipLibCheck", "tsc", [...TYPE_CHECK, "--skipLibCheck"], options);
  await check("the same with the condition browser", "tsc", [...TYPE_CHECK, "--customConditions", "browser"], options);

  const { bytes, problems } = await bundleForPage({ entryPoints: [join(copy.directory, "src/main.ts")] });
  record(`notes page by esbuild, with Yjs: ${kilobytes(bytes)} gzipped`, problems);

  const hasChromium = findChromium() !== undefined;
  if (!hasChromium) console.log(`skipped opening the notes page: ${NO_CHROMIUM}`);
  const profile = hasChromium ? await Profile.create() : undefined;
  try {
    for (const [title, flags] of [
      ["notes page by vite build", []],
      ["notes page by Vite's development server", ["--dev"]],
    ] as const) {
      record(title, await servingProblems(copy, flags, profile).catch((error: unknown) => [String(error)]));
    }
  } finally {
    await profile?.close();
  }
}

async function servingProblems(copy: NotesCopy, flags: readonly string[], profile?: Profile): Promise<string[]> {
  const server = await startNotes(copy, [...(await freePortFlags()), ...flags]);
  const problems: string[] = [];
  try {
    if (profile !== undefined) await addItem(profile, server.url, `An item ${flags.join(" ")}`.trim());
  } catch (error) {
    problems.push(String(error));
  }
  const exitCode = await server.stop();
  // Any other output is a problem, because Vite only warns when a page imports a module of Node.js.
  const warnings = server
    .output()
    .replace(/^Open .*\n/m, "")
    .replace(SLOW_START, "");
  return [
    ...problems,
    ...(profile?.errors.splice(0).map(String) ?? []),
    ...(warnings === "" ? [] : [warnings]),
    ...(exitCode === 0 ? [] : [`the server ended with ${exitCode ?? "a signal"}`]),
  ];
}

async function addItem(profile: Profile, url: string, text: string): Promise<void> {
  const { page } = await profile.open(url);
  await page.locator("#sync[data-kind=synced]").waitFor();
  await page.locator("#item").fill(text);
  await page.locator("#item").press("Enter");
  await page.getByText(text, { exact: true }).waitFor();
  await page.locator("#sync[data-kind=synced]").waitFor();
  await page.close();
}
