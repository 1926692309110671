/** An instance of any release, whose argument is the module that exports `open`. It also takes orders while `open` waits. */
import { pathToFileURL } from "node:url";
import type * as Embedded from "@aspenjs/embedded";
import { offer } from "../../src/instance-process.ts";

export type ReleaseInstance = typeof functions;

const { open } = (await import(pathToFileURL(process.argv[2] ?? "").href)) as typeof Embedded;
const report = { isOpen: false, waits: [] as string[], warnings: [] as { code: unknown; message: string }[] };
process.on("warning", ({ code, message }: Error & { code?: string }) => void report.warnings.push({ code, message }));
let opening: ReturnType<typeof open> | undefined;
const opened = () => opening ?? Promise.reject(new Error("the instance has not been started"));

const functions = {
  async start(options: Embedded.OpenOptions): Promise<void> {
    opening = open({ ...options, onWaiting: (reason) => void report.waits.push(reason) });
    // A failure ends the process, and so fails the next order.
    void opening.then(() => (report.isOpen = true));
  },
  report: async () => report,
  put: async (key: string) => void (await (await opened()).put(key, "1")),
  /** Returns all keys, in order. */
  async keys(): Promise<string[]> {
    const keys: string[] = [];
    for await (const { key } of (await opened()).scan("")) keys.push(key);
    return keys;
  },
  /** Takes the leadership. @returns whether this instance leads three voters */
  async lead(): Promise<boolean> {
    const aspen = await opened();
    const { leader, membership } = await aspen.cluster.currentState();
    if (membership.voters.length === 3 && leader !== aspen.nodeId) await aspen.cluster.transferLeadership(aspen.nodeId);
    return membership.voters.length === 3 && leader === aspen.nodeId;
  },
  close: async () => (await opened()).close(),
};
offer(functions);
