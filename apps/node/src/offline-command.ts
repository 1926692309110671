import type { Logger } from "@aspenjs/runtime";
import type { NodeOptions } from "./node-options.ts";

/** The input of the commands that work on the data directory of a stopped node. */
export interface OfflineCommand {
  readonly options: NodeOptions;
  readonly logger: Logger;
  /** Prints a line of the result. */
  readonly write: (line: string) => void;
}
