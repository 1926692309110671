/** Flips one bit in a copy of a data directory, and compares the node's answers with those from the intact directory. */
import { cp, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect, isDeepStrictEqual } from "node:util";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { askNode } from "./ask-node.ts";
import { chooseFlip } from "./flip-choice.ts";
import { makeSamples, type Sample } from "./sample-directories.ts";

export const VERDICTS = ["right", "refused at start", "refused read", "wrong"] as const;

export interface FlipResult {
  /** The names of the sample directory and of the damaged file, with `*` in place of numbers and hashes. */
  readonly fileKind: string;
  readonly verdict: (typeof VERDICTS)[number];
  /** The first error, as its code and message. */
  readonly refusal: string | undefined;
  readonly description: string;
}

interface Target {
  readonly sample: Sample;
  readonly truth: ReadonlyMap<string, unknown>;
  readonly fileKind: string;
  readonly paths: readonly string[];
}

export class FlipBench {
  readonly #root: string;
  readonly #targets: Target[] = [];

  private constructor(root: string) {
    this.#root = root;
  }

  /** Creates the bench. The caller must then call `prepare`, and must call `close` even if that fails. */
  static async create(): Promise<FlipBench> {
    return new FlipBench(await mkdtemp(join(tmpdir(), "aspen-bit-flips-")));
  }

  async prepare(): Promise<void> {
    for (const sample of await makeSamples(this.#root, new SeededRandom(1))) {
      const truth = await this.#askIntact(sample);
      const again = await this.#askIntact(sample);
      const differing = [...truth.keys()].filter((name) => !isDeepStrictEqual(again.get(name), truth.get(name)));
      if (differing.length > 0) throw new Error(`an intact directory answers differently to ${differing.join(", ")}`);
      for (const [kind, paths] of await filesByKind(sample.directory)) {
        // Databases and logs are chosen five times as often as other files, because they have the most structure.
        const weight = /\.sqlite(-wal)?$|^log\//.test(kind) ? 5 : 1;
        const target = { sample, truth, fileKind: `${sample.name} ${kind}`, paths };
        this.#targets.push(...Array.from({ length: weight }, () => target));
      }
    }
  }

  /**
   * Flips one bit that the seed chooses, and judges the node's answers. The same seed hits the same kind of place but
   * not always the same byte, because the files hold random keys and times.
   */
  async flip(seed: number): Promise<FlipResult> {
    const random = new SeededRandom(seed).child("flip");
    const { sample, truth, fileKind, paths } = random.pick(this.#targets);
    const path = random.pick(paths);
    const bytes = await readFile(join(sample.directory, path));
    const { offset, part } = chooseFlip(bytes, random);
    const bit = random.below(8);
    bytes.writeUInt8(bytes.readUInt8(offset) ^ (1 << bit), offset);
    const directory = await this.#copyOf(sample);
    await writeFile(join(directory, path), bytes);

    // SQL is asked only after some flips in the state file, because it reads no other file, and starting its process
    // takes longer than all other questions.
    const isSqlAsked = path.startsWith("state/state.sqlite") && random.below(2) === 0;
    const { isStarted, answers, refusals } = await askNode(directory, sample, isSqlAsked);
    const wrong = [...answers].filter(([name, answer]) => !isDeepStrictEqual(answer, truth.get(name)));
    const hang = refusals.get("hang") ?? [...refusals.values()].find((text) => text.includes("not within"));
    const refusal = hang === undefined ? [...refusals.values()][0] : `hang: ${hang}`;
    const place = `seed ${seed}: ${sample.name} ${path}, byte ${offset} of ${bytes.length}, bit ${bit} (${part})`;
    if (wrong.length > 0) {
      const first = inspect(wrong[0]?.[1], { breakLength: Infinity, compact: true }).slice(0, 120);
      const description = `${place}: wrong answers to ${wrong.map(([name]) => name).join(", ")}; the first is ${first}`;
      return { fileKind, verdict: "wrong", refusal, description };
    }
    const refused = isStarted ? "refused read" : "refused at start";
    const description = `${place}: ${refusal ?? "right"}`;
    return { fileKind, verdict: refusal === undefined ? "right" : refused, refusal, description };
  }

  async close(): Promise<void> {
    await rm(this.#root, { recursive: true, force: true });
  }

  async #askIntact(sample: Sample): Promise<ReadonlyMap<string, unknown>> {
    const { answers, refusals, loggedErrors } = await askNode(await this.#copyOf(sample), sample);
    if (refusals.size > 0) {
      throw new Error([`an intact directory is refused: ${[...refusals].join("; ")}`, ...loggedErrors].join("\n"));
    }
    return answers;
  }

  async #copyOf(sample: Sample): Promise<string> {
    const directory = join(this.#root, "copy");
    await rm(directory, { recursive: true, force: true });
    await cp(sample.directory, directory, { recursive: true });
    return directory;
  }
}

/** Groups the non-empty files of a directory by their path, ignoring the numbers and hashes in it. */
async function filesByKind(directory: string): Promise<ReadonlyMap<string, readonly string[]>> {
  const files = new Map<string, string[]>();
  for (const path of (await readdir(directory, { recursive: true })).toSorted()) {
    const status = await stat(join(directory, path));
    if (!status.isFile() || status.size === 0) continue;
    const kind = path.replaceAll(/\b[\da-f]{2,}\b|\d+/g, "*");
    files.set(kind, [...(files.get(kind) ?? []), path]);
  }
  return new Map([...files].toSorted(([left], [right]) => left.localeCompare(right)));
}
