import { AspenError } from "../errors/aspen-error.ts";
import { holdsTicket } from "../errors/without-secrets.ts";

/**
 * A ticket in place of a path would become the name of a file, or appear in an error of the system.
 * @throws AspenError `invalid_request`
 */
export function assertNoTicket(path: string): void {
  if (!holdsTicket(String(path))) return;
  throw new AspenError("invalid_request", "a ticket was given in place of a path; check the order of the arguments");
}
