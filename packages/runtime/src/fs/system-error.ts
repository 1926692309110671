import { isError } from "../errors/any-realm.ts";

/** The error code of the operating system, such as `ENOENT`; an empty string for other errors. */
export function systemErrorCode(error: unknown): string {
  return typeof error === "object" && error !== null && "code" in error ? String(error.code) : "";
}

/** Adds a remedy to the message of a system error, once. The error is not wrapped, because callers act on its code. */
export function addRemedy(error: unknown, remedy: string): unknown {
  if (!isError(error) || "hasRemedy" in error) return error;
  return Object.assign(error, { message: `${error.message}; ${remedy}`, hasRemedy: true });
}
