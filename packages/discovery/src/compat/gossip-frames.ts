import { limits } from "../limits.ts";

/** Release 0.2.0 stops listening to a node that sends a larger frame. */
export const SENT_FRAME_BYTES_MAX = 4_096;
/**
 * The limit is high because release 0.2.0 sends all announcements that a node asks for in one frame. The size of each
 * announcement is checked when it is received.
 */
export const RECEIVED_FRAME_BYTES_MAX = limits.peersMax * limits.announcementBytesMax;
