/**
 * The advice for a log or state that appears to be lost. Releases up to 0.5.0 did not record that a part is in the
 * user's own backend, so the doctor cannot tell such a part from a lost one.
 */
export const IF_UNRECORDED =
  "If this part is in a backend of your own, ignore the steps below, and start the node once with this release.";
