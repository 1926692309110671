/** The checks of the arguments of a network in memory and of its faults. */
import {
  A_BOOLEAN,
  A_CLOCK,
  A_RANDOM,
  anExactObject,
  anInteger,
  anObject,
  aNumber,
  aText,
  oneOf,
  optional,
  PORT_NAMES,
  type ArgumentCheck,
} from "@aspenjs/runtime/internal";
import { ENDPOINT_FIELDS } from "../arguments/option-checks.ts";

const A_DURATION = aNumber({ max: Number.MAX_SAFE_INTEGER });
const DELAY_KIND = anObject({ kind: oneOf("fixed", "uniform") });
const FIXED_DELAY = anObject({ ms: A_DURATION });
const UNIFORM_DELAY = anObject({ minMs: A_DURATION, maxMs: A_DURATION });

export const checkText: ArgumentCheck = aText();
export const checkNetworkOptions: ArgumentCheck = anExactObject({ clock: A_CLOCK, random: A_RANDOM }, PORT_NAMES);
export const checkTransportOptions: ArgumentCheck = anExactObject(ENDPOINT_FIELDS, PORT_NAMES);
export const checkPieceBytesMax: ArgumentCheck = optional(anInteger({ min: 1 }));
export const checkCorruption: ArgumentCheck = optional(
  anExactObject({ writesPerMillion: aNumber(), isDetected: A_BOOLEAN }),
);
export const checkPartition: ArgumentCheck = anExactObject({
  how: oneOf("stall", "reset"),
  direction: oneOf("both", "left_to_right"),
});

export function checkDelay(delay: { readonly kind: string }): void {
  DELAY_KIND(delay, "delay");
  (delay.kind === "fixed" ? FIXED_DELAY : UNIFORM_DELAY)(delay, "delay");
}
