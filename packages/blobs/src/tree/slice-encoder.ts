/**
 * Encodes slices. A slice lets a receiver verify some 16 KiB groups of a blob against the blob's hash without having
 * the rest. It holds the content of those groups and the pairs of hashes on the paths from the root to them, in
 * pre-order, so each part can be checked on arrival. Each selection of groups has exactly one slice. The bytes are
 * those of iroh-blobs, without the size in front.
 */
import { GROUP_BYTES, PAIR_BYTES } from "../blake3/blake3.ts";
import { childrenOf, groupBytesOf, rootNode, type TreeNode } from "./geometry.ts";
import type { GroupRanges } from "./group-ranges.ts";

/** Reads the content and the hash tree of one blob. A partial blob returns arbitrary bytes where it lacks content. */
export interface BlobContent {
  readonly byteLength: number;
  /** Fills the targets, one after the other, with the content from `offset` on. */
  readData(offset: number, targets: readonly Uint8Array[]): Promise<void>;
  /** Fills each target with the pair of hashes at that index of the tree. The indexes increase, and may have gaps. */
  readPairs(pairIndexes: readonly number[], targets: readonly Uint8Array[]): Promise<void>;
}

/** Yields the nodes of the hash tree on the paths to the selected groups, in pre-order. */
function* sliceNodes(byteLength: number, selected: GroupRanges): Generator<TreeNode, undefined> {
  const waiting = [rootNode(byteLength)];
  for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
    if (!selected.touches(node)) continue;
    yield node;
    if (!isLeaf(node)) waiting.push(...childrenOf(node).toReversed());
  }
}

export function isLeaf(node: TreeNode): boolean {
  return node.end - node.start === 1;
}

export interface FrameOptions {
  /** The maximum number of 16 KiB groups in one frame. */
  readonly frameGroups: number;
  /** How many bytes are left free at the start of each frame, for the caller's header. */
  readonly headBytes?: number;
  /** How many groups are read from the disk at once, for several frames. Default: `frameGroups`. */
  readonly readGroups?: number;
  /**
   * A buffer that is reused for the frames if it is large enough. They are then valid only until the next disk read.
   */
  readonly buffer?: Uint8Array;
}

/** Reads the selected groups with the hashes that prove them, in frames that never split a group or a hash pair. */
export async function* readSlice(
  content: BlobContent,
  selected: GroupRanges,
  options: FrameOptions,
): AsyncGenerator<Uint8Array, undefined> {
  const { frameGroups, readGroups = frameGroups } = options;
  let plan = new ReadPlan(content.byteLength, options);
  for (const node of sliceNodes(content.byteLength, selected)) {
    plan.add(node);
    if (plan.groupCount < readGroups) continue;
    yield* await plan.read(content);
    plan = new ReadPlan(content.byteLength, options);
  }
  if (plan.groupCount > 0) yield* await plan.read(content);
}

interface PlannedFrame {
  readonly nodes: TreeNode[];
  groupCount: number;
  byteLength: number;
}

interface ContentRun {
  readonly start: number;
  end: number;
  readonly targets: Uint8Array[];
}

/** Collects the tree nodes of several frames, and then reads their bytes from the disk directly into the frames. */
class ReadPlan {
  readonly #byteLength: number;
  readonly #options: FrameOptions;
  readonly #frames: PlannedFrame[] = [];
  groupCount = 0;

  constructor(byteLength: number, options: FrameOptions) {
    this.#byteLength = byteLength;
    this.#options = options;
  }

  add(node: TreeNode): void {
    const { frameGroups, headBytes = 0 } = this.#options;
    let frame = this.#frames.at(-1);
    if (frame === undefined || frame.groupCount === frameGroups) {
      frame = { nodes: [], groupCount: 0, byteLength: headBytes };
      this.#frames.push(frame);
    }
    frame.nodes.push(node);
    frame.byteLength += this.#bytesOf(node);
    if (!isLeaf(node)) return;
    frame.groupCount += 1;
    this.groupCount += 1;
  }

  async read(content: BlobContent): Promise<readonly Uint8Array[]> {
    const totalBytes = this.#frames.reduce((sum, { byteLength }) => sum + byteLength, 0);
    const { buffer = new Uint8Array(0) } = this.#options;
    const memory = totalBytes <= buffer.byteLength ? buffer : new Uint8Array(totalBytes);
    const pairIndexes: number[] = [];
    const pairs: Uint8Array[] = [];
    const runs: ContentRun[] = [];
    let frameOffset = 0;
    const frames = this.#frames.map(({ nodes, byteLength }) => {
      const frame = memory.subarray(frameOffset, frameOffset + byteLength);
      frameOffset += byteLength;
      let offset = this.#options.headBytes ?? 0;
      for (const node of nodes) {
        const target = frame.subarray(offset, offset + this.#bytesOf(node));
        offset += target.byteLength;
        if (isLeaf(node)) addToRuns(runs, node, target);
        else {
          pairIndexes.push(node.pairIndex);
          pairs.push(target);
        }
      }
      return frame;
    });
    if (pairs.length > 0) await content.readPairs(pairIndexes, pairs);
    for (const { start, targets } of runs) await content.readData(start * GROUP_BYTES, targets);
    return frames;
  }

  #bytesOf(node: TreeNode): number {
    return isLeaf(node) ? groupBytesOf(this.#byteLength, node.start) : PAIR_BYTES;
  }
}

function addToRuns(runs: ContentRun[], node: TreeNode, target: Uint8Array): void {
  const run = runs.at(-1);
  if (run?.end !== node.start) {
    runs.push({ start: node.start, end: node.end, targets: [target] });
    return;
  }
  run.targets.push(target);
  run.end = node.end;
}
