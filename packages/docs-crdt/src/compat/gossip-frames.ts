/** Release 0.2.0 stops listening to a peer that sends a larger frame of gossipsub. */
export const SENT_FRAME_BYTES_MAX = 32_768;
/**
 * This limit is high because release 0.2.0 sends all messages that a peer asks for in one frame. The size of each
 * message is checked when it is read.
 */
export const RECEIVED_FRAME_BYTES_MAX = 4 * 1_048_576;
