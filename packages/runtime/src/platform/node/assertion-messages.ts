/** Whether a failed `assert` says what it has checked. */
export const HAS_ASSERTION_MESSAGES: boolean = true;
