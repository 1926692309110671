/** Opens a node with the options in its argument, and prints the kinds of sockets, the scripts and the native code of all threads. */
import { Session } from "node:inspector/promises";
import { open, type OpenOptions } from "../../src/index.ts";

interface Report {
  readonly libuv: readonly { readonly type: string }[];
  readonly workers?: readonly Report[];
  readonly sharedObjects: readonly string[];
}

/** A debugger that attaches to a thread is told of each script that the thread has loaded, before it gets its answer. */
async function scriptUrls(): Promise<readonly string[]> {
  const urls: string[] = [];
  const threads = new Map<string, PromiseWithResolvers<undefined>>();
  const session = new Session();
  session.connect();
  session.on("Debugger.scriptParsed", ({ params }) => urls.push(params.url));
  session.on("NodeWorker.attachedToWorker", ({ params }) => threads.set(params.sessionId, Promise.withResolvers()));
  session.on("NodeWorker.receivedMessageFromWorker", ({ params: { sessionId, message } }) => {
    const { id, params } = JSON.parse(message) as { readonly id?: number; readonly params?: { readonly url?: string } };
    if (id === undefined) urls.push(params?.url ?? "");
    else threads.get(sessionId)?.resolve(undefined);
  });
  await session.post("Debugger.enable");
  await session.post("NodeWorker.enable", { waitForDebuggerOnStart: false });
  for (const [sessionId, { promise }] of threads) {
    const message = JSON.stringify({ id: 1, method: "Debugger.enable" });
    await session.post("NodeWorker.sendMessageToWorker", { sessionId, message });
    await promise;
  }
  session.disconnect();
  return urls;
}

const aspen = await open(JSON.parse(process.argv[2] ?? "") as OpenOptions);
await aspen.put("greeting", "hello");
// Otherwise the report looks up the name of each address.
Object.assign(process.report, { excludeNetwork: true });
const report = process.report.getReport() as Report;
const handles = [report, ...(report.workers ?? [])].flatMap(({ libuv }) => libuv.map(({ type }) => type));
const sockets = [...new Set(handles.filter((type) => type === "tcp" || type === "udp"))].toSorted();
console.log(JSON.stringify({ sockets, files: [...report.sharedObjects, ...(await scriptUrls())] }));
await aspen.close();
