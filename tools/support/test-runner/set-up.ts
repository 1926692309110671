/**
 * The only retry that tests may use. It repeats a test's setup, such as starting a cluster, and never the test itself.
 */

/** The runner collects the lines that start with this, and prints them with the result. */
export const RETRY_MARK = "retried after a time-out: ";

/**
 * Runs `start` once more if it times out, which is an error with the name `TimeoutError` or the code `timeout`.
 * @param start must leave nothing behind when it fails
 */
export async function setUp<Value>(what: string, start: () => Promise<Value>): Promise<Value> {
  try {
    return await start();
  } catch (error) {
    if (!isTimeout(error)) throw error;
    console.warn(`${RETRY_MARK}${what}: ${error.message}`);
    return await start();
  }
}

function isTimeout(error: unknown): error is Error {
  return error instanceof Error && (error.name === "TimeoutError" || Reflect.get(error, "code") === "timeout");
}
