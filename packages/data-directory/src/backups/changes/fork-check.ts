import type { Revision } from "@aspenjs/kv";
import type { ChangePosition, StoredRevision } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { dateOfMoment, type StoredChanges } from "./change-names.ts";
import { changeTree, furthestOf } from "./change-paths.ts";

/** Compares the chain hash along the path with the ends of all files, also those on other branches (KBC3). */
export class ForkCheck {
  readonly #files: readonly StoredChanges[];
  /** The files whose ends the path has not passed yet. The one that ends first comes last. */
  readonly #open: StoredChanges[];
  readonly #location: string;
  #position: ChangePosition;
  #lastFile: StoredChanges | undefined;

  constructor(files: Iterable<StoredChanges>, root: ChangePosition, location: string) {
    this.#files = [...files];
    this.#open = this.#files.toSorted((left, right) => right.to.revision - left.to.revision);
    this.#position = root;
    this.#location = location;
  }

  get position(): ChangePosition {
    return this.#position;
  }

  get revision(): Revision {
    return this.#position.revision;
  }

  /** Whether a file that has changes before this revision is still to be compared. */
  isOpenBefore(revision: Revision): boolean {
    return this.#open.some(({ from }) => from.revision + 1 < revision);
  }

  /** Returns those revisions of the file that are new. @throws AspenError `conflict` at a fork */
  pass(file: StoredChanges, revisions: readonly StoredRevision[]): readonly StoredRevision[] {
    const { revision: reached, hash: reachedHash } = this.#position;
    const joint = [file.from, ...revisions].find(({ revision }) => revision === reached);
    if (joint?.hash !== reachedHash) throw this.#forkError(file, this.#lastFile ?? file);
    const added = revisions.filter(({ revision }) => revision > reached);
    for (const { revision, hash } of added) {
      for (
        let other = this.#open.at(-1);
        other !== undefined && other.to.revision <= revision;
        other = this.#open.at(-1)
      ) {
        if (other.to.hash !== hash) throw this.#forkError(file, other);
        this.#open.pop();
      }
    }
    this.#position = file.to;
    this.#lastFile = file;
    return added;
  }

  #forkError(first: StoredChanges, second: StoredChanges): AspenError {
    const choices = [first, second].map((file) => {
      const { name, momentMs } = furthestOf(changeTree(this.#files, file.to).keys()) ?? file;
      const command = `aspen-node restore ${this.#location}/${name} --data-dir DIR`;
      return `"${command}" for the copy that went on until ${dateOfMoment(momentMs)}`;
    });
    const message =
      `two copies of one cluster have stored different changes in ${this.#location}. Choose one, which loses the changes ` +
      `of the other: stop all instances, and with a new directory DIR run ${choices.join(", or ")}`;
    return new AspenError("conflict", message, { details: { reason: "fork", first: first.name, second: second.name } });
  }
}

/** If a restore has failed at a fork, returns the names of two files that contradict each other. */
export function forkedFilesOf(error: unknown): readonly string[] | undefined {
  if (!AspenError.isCode(error, "conflict") || error.details["reason"] !== "fork") return undefined;
  return [String(error.details["first"]), String(error.details["second"])];
}
