import type { NodeId } from "@aspenjs/ports";
import { NodeProcess, type NodeProcessOptions } from "../node-process.ts";
import { DiskModel } from "./disk-model.ts";
import { readDiskTrace, straceArguments } from "./disk-trace.ts";
import { traceEnd } from "./trace-end.ts";

/** One run of a node process with every change of its disk recorded, from its start to its SIGKILL. */
export class TracedNode {
  readonly node: NodeProcess;
  readonly #disk: DiskModel;
  readonly #traceFile: string;
  #pid = 0;

  private constructor(node: NodeProcess, disk: DiskModel, traceFile: string) {
    this.node = node;
    this.#disk = disk;
    this.#traceFile = traceFile;
  }

  /** Creates the node without starting it, and reads its data directory as the initial state of the disk model. */
  static async prepare(options: NodeProcessOptions, traceFile: string): Promise<TracedNode> {
    const disk = await DiskModel.of(options.dataDirectory);
    const node = new NodeProcess({ ...options, wrapper: ["strace", ...straceArguments(traceFile)] });
    return new TracedNode(node, disk, traceFile);
  }

  get nodeId(): NodeId {
    return this.node.nodeId;
  }

  async start(): Promise<void> {
    await this.node.start();
    this.#pid = this.node.pid;
  }

  /** Ends the process, and returns its disk as it was before the run, with the recorded calls loaded. */
  async end(): Promise<DiskModel> {
    await this.node.kill();
    await traceEnd(this.#traceFile, this.#pid);
    const { calls } = await readDiskTrace(this.#traceFile, this.node.options.dataDirectory);
    this.#disk.load(calls);
    return this.#disk;
  }
}
