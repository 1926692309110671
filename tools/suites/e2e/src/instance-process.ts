/** Embedded instances in processes of their own, whose functions a test calls. */
import { answerOrders, ChildProgram } from "../../../bench/src/harness/child-program.ts";

type Functions = Readonly<Record<string, (...parts: never[]) => Promise<unknown>>>;
type Order = readonly [name: string, ...parts: unknown[]];

/** This limit only serves to detect a hang. */
const ORDER_MS_MAX = 180_000;

/** A program that calls `offer`. It takes one call at a time. */
export class InstanceProcess<Offered extends Functions> extends ChildProgram<Order, unknown> {
  /** @param wrapper a command that runs Node.js, for example in a network namespace */
  constructor(program: URL, words: readonly string[], wrapper: readonly string[] = []) {
    const [execPath, ...execArgv] = [...wrapper, process.execPath, "--conditions=@aspenjs/source"];
    super(program, words, { execPath, execArgv });
  }

  call<Name extends keyof Offered & string>(
    name: Name,
    ...parts: Parameters<Offered[Name]>
  ): ReturnType<Offered[Name]> {
    return this.ask([name, ...parts], ORDER_MS_MAX) as ReturnType<Offered[Name]>;
  }
}

export function offer(functions: Functions): void {
  answerOrders(async ([name, ...parts]: Order) => functions[name]?.(...(parts as never[])));
}
