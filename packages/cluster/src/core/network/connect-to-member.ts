import type { PeerId, Transport } from "@aspenjs/ports";
import { responderAt } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";

interface ConnectToMemberDeps {
  readonly transport: Pick<Transport, "connect">;
  readonly admission: { admit(peerId: PeerId): Promise<unknown> };
}

/**
 * Connects to the node that an address of a join ticket names, or to the node that has taken over this address and
 * proves the cluster secret.
 * @throws AspenError as `Transport.connect`; `unavailable` if another peer answers and is not admitted
 */
export async function connectToMember({ transport, admission }: ConnectToMemberDeps, address: string): Promise<PeerId> {
  const options = { deadlineMs: limits.dialMs };
  try {
    return await transport.connect(address, options);
  } catch (error) {
    const responder = responderAt(address, error);
    if (responder === undefined) throw error;
    try {
      const peerId = await transport.connect(responder.address, options);
      await admission.admit(peerId);
      return peerId;
    } catch (cause) {
      if (!(cause instanceof AspenError)) throw cause;
      // This is no refusal, because a peer that the ticket does not name must not make the node give up.
      const message = "another peer has answered, and has not proven that it belongs to the ticket's cluster";
      throw new AspenError("unavailable", message, { cause });
    }
  }
}
