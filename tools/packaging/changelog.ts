/** Turns changesets into a section of the one changelog that all packages share. */

/** The parts of a changeset that the changelog needs, as `changeset status` reports them. */
export interface Changeset {
  readonly summary: string;
  readonly releases: readonly { readonly type: string }[];
}

/** The headings of a release, in their order. What can cost data comes first. */
const HEADINGS = ["Before you upgrade", "Faster", "Added", "Changed", "Fixed"];

/** Returns the changelog with a section for the version above those of earlier releases. */
export function withRelease(changelog: string, version: string, changesets: readonly Changeset[]): string {
  const entries = entriesOf(changesets);
  const sections = HEADINGS.flatMap((heading) => {
    const items = entries.filter((entry) => entry.heading === heading).map(({ item }) => item);
    return items.length === 0 ? [] : [`### ${heading}\n\n${items.join("")}\n`];
  });
  const start = changelog.search(/^## /m);
  if (start < 0) throw new Error("the changelog has no section of an earlier release");
  return `${changelog.slice(0, start)}## ${version}\n\n${sections.join("")}${changelog.slice(start)}`;
}

/** Adds the changesets to the newest section, each at the end of its heading. That section must be the version's. */
export function withAdditions(changelog: string, version: string, changesets: readonly Changeset[]): string {
  const [head = "", newest = "", ...earlier] = changelog.split(/^(?=## )/m);
  if (!newest.startsWith(`## ${version}\n`)) throw new Error(`the changelog does not begin with version ${version}`);
  const parts = newest.split(/^(?=### )/m);
  const rankOf = (part: string): number => HEADINGS.findIndex((heading) => part.startsWith(`### ${heading}\n`));
  for (const { heading, item } of entriesOf(changesets)) {
    const rank = HEADINGS.indexOf(heading);
    const position = parts.findLastIndex((part) => rankOf(part) === rank);
    const existing = parts[position];
    if (existing !== undefined) parts[position] = `${existing.trimEnd()}\n${item}\n`;
    else parts.splice(parts.findLastIndex((part) => rankOf(part) < rank) + 1, 0, `### ${heading}\n\n${item}\n`);
  }
  return [head, ...parts, ...earlier].join("");
}

function entriesOf(changesets: readonly Changeset[]): { heading: string; item: string }[] {
  return changesets.filter(({ summary }) => summary.trim() !== "").map(entryOf);
}

/** A summary may begin with its heading and a colon. Otherwise a patch is listed as fixed, and all else as added. */
function entryOf({ summary, releases }: Changeset): { heading: string; item: string } {
  const named = HEADINGS.find((heading) => summary.startsWith(`${heading}:`));
  const text = summary.slice(named === undefined ? 0 : `${named}:`.length).trim();
  const heading = named ?? (releases.every(({ type }) => type === "patch") ? "Fixed" : "Added");
  return { heading, item: `- ${text.replaceAll(/\n(?=.)/g, "\n  ")}\n` };
}
