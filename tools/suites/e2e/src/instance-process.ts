/** Embedded instances in processes of their own, whose functions a test calls. */
import { ChildProgram, type Functions } from "../../../bench/src/harness/child-program.ts";

export { offer } from "../../../bench/src/harness/child-program.ts";

/** This limit only serves to detect a hang. */
const CALL_MS_MAX = 180_000;

/** A program that calls `offer`. It takes one call at a time. */
export class InstanceProcess<Offered extends Functions> extends ChildProgram<Offered> {
  /** @param wrapper a command that runs Node.js, for example in a network namespace */
  constructor(program: URL, words: readonly string[], wrapper: readonly string[] = []) {
    const [execPath, ...execArgv] = [...wrapper, process.execPath, "--conditions=@aspenjs/source"];
    super(program, words, { execPath, execArgv, timeoutMs: CALL_MS_MAX });
  }
}
