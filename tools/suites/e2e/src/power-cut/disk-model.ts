/**
 * What a disk holds after a power cut, by the rules of POSIX and with no guarantee beyond them:
 *
 * YD1  The content of a file is durable once a sync of the file has returned that began after its writes had returned;
 *      in a file that is opened for synchronous writes, once the write has returned.
 * YD2  A name (a new file or folder, a rename, a removal) is durable once a sync of its folder has returned, likewise.
 *      Syncing the file does not make its name durable.
 * YD3  Of everything else any part may survive: each sector of each write independently, and of the changes to one
 *      folder the first few. The length of an append may survive without its data, which then reads as zeros, as on ext4.
 * YD4  A call in which the process died may have had no effect or a part of it: the tracer records the request before
 *      the system begins.
 */
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join, relative, sep } from "node:path";
import type { DiskCall } from "./disk-call.ts";
import { DiskFile, type CutMercy } from "./disk-file.ts";
import { DiskFolder, type DiskNode } from "./disk-folder.ts";

/** The contents of files, by their path below the modelled folder. A subfolder has the value `undefined`. */
export type DiskImage = ReadonlyMap<string, Uint8Array | undefined>;

type NameChangeKind = "create" | "makeDirectory" | "unlink" | "link" | "rename";

interface Step {
  readonly atMicros: number;
  readonly play: () => void;
}

/**
 * A model of one folder on disk. It replays a process's recorded system calls, to simulate a power cut at any instant.
 */
export class DiskModel {
  readonly #path: string;
  readonly #root: DiskFolder;
  #steps: readonly Step[] = [];
  #renameMicros: readonly number[] = [];
  /** The paths that may or may not exist, because the process died in a call that changes them (YD4). */
  #openNames: ReadonlySet<string> = new Set();
  #position = 0;

  private constructor(path: string, root: DiskFolder) {
    this.#path = path;
    this.#root = root;
  }

  /** Creates a model from the folder's present content on the real disk, all of which counts as durable. */
  static async of(path: string): Promise<DiskModel> {
    return new DiskModel(path, await readFolder(path));
  }

  /** Loads all calls that the process has made since the model was created. It may be called only once. */
  load(calls: readonly DiskCall[]): void {
    this.#renameMicros = calls
      .filter(({ kind }) => kind === "rename" || kind === "link")
      .map(({ endedMicros }) => endedMicros);
    const open = calls.filter(({ endedMicros }) => endedMicros === Infinity).flatMap(namesChangedBy);
    this.#openNames = new Set(open.map((path) => relative(this.#path, path)));
    const steps = calls.flatMap((call) => this.#stepsOf(call));
    this.#steps = steps.filter((step) => step.atMicros !== Infinity).toSorted((a, b) => a.atMicros - b.atMicros);
  }

  /** The instants at which files were renamed or linked. A power cut near them is most likely to reveal a bug. */
  get renameMicros(): readonly number[] {
    return this.#renameMicros;
  }

  /** The instants of all steps of the replay, at which data was written or became durable. */
  get stepMicros(): readonly number[] {
    return this.#steps.map(({ atMicros }) => atMicros);
  }

  /** Replays the calls up to this instant. The replay only moves forward, so an earlier instant has no effect. */
  playUntil(instantMicros: number): void {
    for (;;) {
      const step = this.#steps[this.#position];
      if (step === undefined || step.atMicros > instantMicros) return;
      step.play();
      this.#position += 1;
    }
  }

  /** Returns the files that a running process would see at this point of the replay, including unsynced changes. */
  live(): DiskImage {
    return imageOf(
      this.#root,
      (folder) => folder.live(),
      (file) => file.live(),
    );
  }

  /**
   * Describes how the real folder differs from the model after the whole replay, for the paths that `isFollowed`
   * accepts.
   */
  differencesFrom(found: DiskImage, isFollowed: (name: string) => boolean): readonly string[] {
    const modelled = imageOf(
      this.#root,
      (folder) => folder.live(),
      (file) => file,
    );
    const names = new Set([...modelled.keys(), ...found.keys()]);
    return [...names].toSorted().flatMap((name) => {
      if (this.#openNames.has(name) || !isFollowed(name)) return [];
      if (!found.has(name)) return [`${name} is not there`];
      if (!modelled.has(name)) return [`${name} is there`];
      const file = modelled.get(name);
      const bytes = found.get(name);
      if (file === undefined || bytes === undefined) return file === bytes ? [] : [`${name} is of another kind`];
      return file.mayHold(bytes) ? [] : [`${name} has another content`];
    });
  }

  /** Returns the files that a power cut at this point of the replay could leave. The model is not changed. */
  afterCut(mercy: CutMercy): DiskImage {
    return imageOf(
      this.#root,
      (folder) => folder.afterCut(mercy),
      (file) => file.afterCut(mercy),
    );
  }

  /**
   * Turns a call into timed steps. Data may reach the disk as soon as the call begins, but a sync or a change of a name
   * takes effect when the call returns.
   */
  #stepsOf(call: DiskCall): readonly Step[] {
    const { startedMicros, endedMicros } = call;
    switch (call.kind) {
      case "write": {
        const { offset, bytes } = call;
        const write = (): void => this.#fileAt(call.path)?.change({ kind: "write", offset, bytes, endedMicros });
        const steps = [{ atMicros: startedMicros, play: write }];
        if (!call.isSynced) return steps;
        const settle = (): void => this.#fileAt(call.path)?.syncRange(offset, bytes.length, endedMicros);
        return [...steps, { atMicros: endedMicros, play: settle }];
      }
      case "copy":
        return [{ atMicros: startedMicros, play: () => this.#copy(call) }];
      case "truncate": {
        const { byteLength } = call;
        const play = (): void => this.#fileAt(call.path)?.change({ kind: "truncate", byteLength, endedMicros });
        return [{ atMicros: startedMicros, play }];
      }
      case "sync":
        return [{ atMicros: endedMicros, play: () => this.#nodeAt(call.path)?.sync(startedMicros) }];
      case "create":
      case "makeDirectory":
      case "unlink":
      case "link":
      case "rename":
        return [{ atMicros: endedMicros, play: () => this.#changeNames(call) }];
    }
  }

  #copy(call: DiskCall & { readonly kind: "copy" }): void {
    const { fromOffset, offset, byteLength, endedMicros } = call;
    const bytes = this.#fileAt(call.from)
      ?.live()
      .subarray(fromOffset, fromOffset + byteLength);
    if (bytes?.length !== byteLength) throw new Error(`${call.from} is shorter than what was copied of it`);
    this.#fileAt(call.path)?.change({ kind: "write", offset, bytes, endedMicros });
  }

  #changeNames(call: Extract<DiskCall, { readonly kind: NameChangeKind }>): void {
    const { endedMicros } = call;
    switch (call.kind) {
      case "rename": {
        const from = this.#placeOf(call.from);
        const to = this.#placeOf(call.to);
        if (from.folder !== to.folder) {
          // Each folder makes its half of the move durable by itself, which is harsher than a file system with a journal.
          this.#changeNames({ ...call, kind: "link" });
          return from.folder.change({ kind: "unlink", name: from.name, endedMicros });
        }
        from.folder.change({ kind: "rename", name: from.name, to: to.name, endedMicros });
        return;
      }
      case "link": {
        const node = this.#nodeAt(call.from);
        if (node === undefined) throw new Error(`${call.from} is not there`);
        const { folder, name } = this.#placeOf(call.to);
        folder.change({ kind: "link", name, node, endedMicros });
        return;
      }
      case "unlink": {
        const { folder, name } = this.#placeOf(call.path);
        folder.change({ kind: "unlink", name, endedMicros });
        return;
      }
      case "create":
      case "makeDirectory": {
        const { folder, name } = this.#placeOf(call.path);
        if (folder.live().has(name)) return;
        const node = call.kind === "create" ? new DiskFile() : new DiskFolder();
        folder.change({ kind: "link", name, node, endedMicros });
      }
    }
  }

  #placeOf(path: string): { readonly folder: DiskFolder; readonly name: string } {
    const names = relative(this.#path, path).split(sep);
    const name = names.pop() ?? "";
    const folder = this.#walk(names);
    if (folder?.kind !== "folder") throw new Error(`there is no folder for ${path}`);
    return { folder, name };
  }

  /**
   * Returns the file or folder at the path, or `undefined` if it was removed, in which case its changes are ignored.
   */
  #nodeAt(path: string): DiskNode | undefined {
    return this.#walk(path === this.#path ? [] : relative(this.#path, path).split(sep));
  }

  #fileAt(path: string): DiskFile | undefined {
    const node = this.#nodeAt(path);
    return node?.kind === "file" ? node : undefined;
  }

  #walk(names: readonly string[]): DiskNode | undefined {
    let node: DiskNode | undefined = this.#root;
    for (const name of names) node = node?.kind === "folder" ? node.live().get(name) : undefined;
    return node;
  }
}

export async function writeImage(image: DiskImage, path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o700 });
  for (const [name, bytes] of image) {
    if (bytes === undefined) await mkdir(join(path, name), { recursive: true, mode: 0o700 });
    else await writeFile(join(path, name), bytes, { mode: 0o600 });
  }
}

async function readFolder(path: string): Promise<DiskFolder> {
  const nodes = new Map<string, DiskNode>();
  for (const entry of await readdir(path, { withFileTypes: true })) {
    const inner = join(path, entry.name);
    nodes.set(entry.name, entry.isDirectory() ? await readFolder(inner) : new DiskFile(await readFile(inner)));
  }
  return new DiskFolder(nodes);
}

/** Lists all files and folders below the root by their path. Each folder comes before its contents. */
function imageOf<Content>(
  root: DiskFolder,
  namesIn: (folder: DiskFolder) => ReadonlyMap<string, DiskNode>,
  contentOf: (file: DiskFile) => Content,
): ReadonlyMap<string, Content | undefined> {
  const image = new Map<string, Content | undefined>();
  const collect = (folder: DiskFolder, prefix: string): void => {
    for (const [name, node] of namesIn(folder)) {
      const path = prefix + name;
      image.set(path, node.kind === "folder" ? undefined : contentOf(node));
      if (node.kind === "folder") collect(node, path + sep);
    }
  };
  collect(root, "");
  return image;
}

function namesChangedBy(call: DiskCall): readonly string[] {
  switch (call.kind) {
    case "create":
    case "makeDirectory":
    case "unlink":
      return [call.path];
    case "rename":
    case "link":
      return [call.from, call.to];
    case "write":
    case "copy":
    case "truncate":
    case "sync":
      return [];
  }
}
