/** The build makes the messages of `assert` depend on this, so that a bundler leaves them out of a page. */
export const HAS_ASSERTION_MESSAGES: boolean = false;
