import { AspenError } from "../errors/aspen-error.ts";
import { holdsTicket } from "../errors/without-secrets.ts";

/**
 * Refuses a ticket that was passed in place of a path, because it would become a file name or appear in a system error.
 * @throws AspenError `invalid_request`
 */
export function assertNoTicket(path: string): void {
  if (!holdsTicket(String(path))) return;
  throw new AspenError("invalid_request", "a ticket was given in place of a path; check the order of the arguments");
}
