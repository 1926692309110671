import { AspenError } from "@aspenjs/runtime";

export function invalid(message: string): AspenError {
  return new AspenError("invalid_request", message);
}
