/** The checks of the options of this entry point's functions. */
import { aPath } from "@aspenjs/codec/internal";
import {
  A_FUNCTION,
  A_LOGGER,
  anExactObject,
  anInteger,
  aNumber,
  oneOf,
  optional,
  withMethods,
} from "@aspenjs/runtime/internal";
import { stateMachineLimits } from "../limits.ts";

export const checkDirectory = aPath();
const amount = optional(aNumber());

export const checkOpenOptions = anExactObject(
  {
    directory: checkDirectory,
    logger: optional(A_LOGGER),
    log: optional(withMethods("a LogStore", "read")),
    checkpointAfterBytes: optional(aNumber({ min: 1 })),
    flushBounds: optional(
      anExactObject({
        flushAfterReplayMs: amount,
        flushAfterEntries: amount,
        flushAfterLogBytes: amount,
        flushAfterBytes: amount,
        flushAfterMs: amount,
      }),
    ),
    cacheBytesMax: amount,
    maintenance: optional(oneOf("thread", "inline")),
    sqlProcessesMax: optional(anInteger({ min: 1, max: stateMachineLimits.sqlProcessesMax })),
    sqlProcessesPrepared: optional(anInteger()),
  },
  ["mayOutgrowCache", "sqlPreparationDelayMs", "isCallerTrusted", "findLoss", "dataDirectory"],
);

export const checkExamineOptions = anExactObject({
  directory: checkDirectory,
  scratchDirectory: checkDirectory,
  onProgress: optional(A_FUNCTION),
});
