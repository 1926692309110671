/** The checks of arguments that the classes of this package share. */
import {
  anArray,
  anInteger,
  anObject,
  aNumber,
  aText,
  optional,
  PORT_NAMES,
  someBytes,
  TIMER_MS_MAX,
  withMethods,
} from "@aspenjs/runtime/internal";
import { limits } from "./limits.ts";

/** A program may spread one object with these fields into the options of every class. */
export const COMMON_NAMES = ["clusterId", ...PORT_NAMES];

export const checkText = aText();
export const checkTexts = anArray(checkText);
export const checkBytes = someBytes();
export const checkPort = optional(anInteger({ max: 65_535 }));
export const checkPeriod = optional(aNumber({ min: 1, max: TIMER_MS_MAX }));
export const checkBookClock = withMethods("a Clock", "nowMs", "wallMs");
export const checkBook = withMethods("an AnnouncementBook, such as `announcements` of a PeerBook", "receive", "record");
export const checkKey = withMethods("a SigningKey", "sign");
export const checkDesired = anArray(checkText, { itemsMax: limits.desiredPeersMax });
export const checkFound = anObject({
  peerId: checkText,
  addresses: checkTexts,
  source: checkText,
  expiresAtMs: aNumber({ min: -Infinity }),
});
