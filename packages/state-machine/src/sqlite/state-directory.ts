/** Names in the directory of a state machine. */
export const STATE_FILE = "state.sqlite";
export const SNAPSHOTS_FOLDER = "snapshots";
/** The name of the file that exists while the state is known to be damaged. */
export const DAMAGE_FILE = "state.damage";
/** The name of an empty file that only serves as the directory's lock. */
export const LOCK_FILE = "state.lock";
