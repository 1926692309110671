/** No message advises emptying, deleting or recovering, unless it says what that loses or that it loses nothing. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { destructiveAdvice, namesLoss } from "./destructive-advice.ts";

/** For each reason why a text need not name a loss, how those texts begin. A text that ends in `$` must match whole. */
const REASONS: Readonly<Record<string, readonly string[]>> = {
  "It describes a call or an event, and advises nothing.": [
    "a command of another user was interrupted; delete the files",
    "a wrong clock has moved the schedule",
    "aspen cluster remove$",
    "bind the key to this lease",
    "cannot read the peer book",
    "cannot replace …, because it is not a regular file",
    "compare and delete …$",
    "delete …$",
    "delete ……$",
    "empty file that the node renews",
    "move … of … to …$",
    "remove a single … job",
    "the entry only names its large value",
    "the files ….changes-* are damaged or lost",
    "The files of a directory are blobs",
    "the ready-file … exists",
    "there is no secret to replace this one",
    "this instance has to join again$",
    "values that replace an earlier one",
  ],
  "It labels an action whose dialog or help says what is lost.": [
    "cancel the job, or delete the dead one or the schedule$",
    "Clear … jobs$",
    "node … is running; use --alive",
    "Reads automatic backups and the files",
    "Remove from the …$",
    "Remove node …$",
    "remove the node from the cluster$",
    "remove this voter in the same change$",
    "Replace node …$",
    "replace the node with another one$",
    "replace the voter even if it is running$",
    "this is a backup of a cluster",
    "Writes all keys with their revisions",
  ],
  "It is a command inside of another text, which says what is lost.": [
    "aspen-node restore …/… --data-dir DIR$",
    "npx aspen-node recover --new-cluster --data-dir …$",
    'the old log and state are in …; "aspen-node undo-recovery" puts them back$',
  ],
  "The text names exactly what goes, or the user chooses it.": [
    "keys name blob …. Delete them first$",
    "No further edit is stored until you delete it",
    "node … has no room for this …. Delete data",
    "One command deletes at most",
    "tags or keys name this blob",
  ],
  "It concerns a setting, or a file without data.": [
    "… both set the cluster secret",
    "# Save this as Dockerfile",
    "the cluster is already running in process",
    "the secret that this node was given is retired; it uses the current one",
    "the setting cluster-id",
    "…: …; remove it, or backups-restore$",
    "…\n…\n…\nbackups of all other data go on",
    "does not go with …SSE=AES256; remove one$",
    "has a control character, or a space at one end; remove it$",
    "backups-restore has no effect on this node",
    "what empty nodes restore from backups-to",
  ],
  "All data stays, at its place or at another.": [
    "… has other files, such as",
    "free at least … on this disk, but delete nothing",
    "free disk space outside of the data directory",
    "if the directory was moved, move it back",
  ],
};

/** These are code for tests. */
const NOT_FOR_USERS = /\.test\.ts$|\/testing\/|^packages\/(linearizability|simulation)\//;

const silent = globSync("{apps,packages}/*/src/**/*.ts", { cwd: ROOT_DIRECTORY })
  .filter((path) => !NOT_FOR_USERS.test(path.replaceAll("\\", "/")))
  .flatMap((path) =>
    destructiveAdvice(readFileSync(join(ROOT_DIRECTORY, path), "utf8")).map((text) => ({ path, text })),
  )
  .filter(({ text }) => !namesLoss(text));
const recorded = Object.values(REASONS).flat();
const begins = (text: string, start: string): boolean => `${text.trim()}$`.startsWith(start);

test("advice that can cost data names the loss, or has a recorded reason", () => {
  expect(silent.filter(({ text }) => !recorded.some((start) => begins(text, start)))).toEqual([]);
});

test("every recorded reason is still needed", () => {
  expect(recorded.filter((start) => !silent.some(({ text }) => begins(text, start)))).toEqual([]);
});

test.each([
  '"to join, start with an empty directory"',
  '"Keep one, and start the others with empty ones"',
  '"to start anew, remove its " + "data directory"',
  `\`Restore \${path} from a copy\``,
  `\`wipe \${path}\``,
  `\`\${problem}: \${isAlone ? "Empty it" : "wait"}\``,
  '["stop the node", ...(isAlone ? ["delete the volume"] : [])]',
  "'if they are lost for good, use \"aspen-node recover\"'",
  'new Command().summary("a").description("call deleteDocument").examples("b")',
])("%s is found, and names no loss", (source) => {
  expect(destructiveAdvice(source).map(namesLoss)).toEqual([false]);
});

test("a loss counts in the same list of steps, and not in another message", () => {
  expect(destructiveAdvice('["delete the copy", "its changes are lost"]').map(namesLoss)).toEqual([true]);
  expect(destructiveAdvice('[{ a: "delete the copy" }, { a: "all is lost" }]').map(namesLoss)).toEqual([false]);
});
