import { EventEmitter, once } from "node:events";
import { Session } from "node:inspector/promises";
import { NODE_THREAD_NAME } from "../harness/process-usage.ts";

/** Sends a command of V8's inspector protocol, and returns its result. It takes one command at a time. */
export type Inspect = (method: string, parameters: object) => Promise<unknown>;

interface Message {
  /** Only answers have an id. The other messages are notifications. */
  readonly id?: number;
  readonly result?: unknown;
  readonly error?: { readonly message: string };
}

/** Attaches to the thread of the node that runs in this process. It opens no port. */
export async function inspectNodeThread(): Promise<Inspect> {
  const session = new Session();
  const attached = Promise.withResolvers<string>();
  const answers = new EventEmitter();
  session.connect();
  session.on("NodeWorker.attachedToWorker", ({ params }) => {
    if (params.workerInfo.title.endsWith(NODE_THREAD_NAME)) attached.resolve(params.sessionId);
  });
  session.on("NodeWorker.receivedMessageFromWorker", ({ params }) => {
    const message = JSON.parse(params.message) as Message;
    // The inspector calls this outside the event loop's callbacks, where a resolved promise would not be followed up.
    if (message.id !== undefined) setImmediate(() => answers.emit("answer", message));
  });
  await session.post("NodeWorker.enable", { waitForDebuggerOnStart: false });
  const sessionId = await attached.promise;
  return async (method, params) => {
    const answered = once(answers, "answer");
    const message = JSON.stringify({ id: 1, method, params });
    await session.post("NodeWorker.sendMessageToWorker", { sessionId, message });
    const [{ result, error }] = (await answered) as [Message];
    if (error !== undefined) throw new Error(`${method} has failed: ${error.message}`);
    return result;
  };
}
