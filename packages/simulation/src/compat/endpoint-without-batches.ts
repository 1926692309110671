import { WRITE_LEVELS, writeLevelFeatures } from "@aspenjs/kv/internal";
import type { PeerId, RequestOptions } from "@aspenjs/ports";
import {
  decodeClientAnswer,
  decodeClientCall,
  encodeClientAnswer,
  encodeClientCall,
  PROTOCOL_IDS,
} from "@aspenjs/protocol";
import { LARGE_VALUES, WRITE_BATCHES } from "@aspenjs/protocol/internal";
import { assert } from "@aspenjs/runtime/internal";
import { Endpoint } from "@aspenjs/transport";

const FEATURES_OF_0_4_0 = [LARGE_VALUES, ...writeLevelFeatures(WRITE_LEVELS.coordination)];

/**
 * Makes the current client look like that of release 0.4.0 to the nodes. It lists the features of that release, and never
 * learns of batches. So it sends each write alone, and subscribes to the log over `/aspen/log/1`.
 */
export class EndpointWithoutBatches extends Endpoint {
  override async request(peerId: PeerId, protocol: string, body: Uint8Array, options: RequestOptions) {
    const call = protocol === PROTOCOL_IDS.client ? decodeClientCall(body) : undefined;
    assert(call?.request.kind !== "writeBatch", "a client sends batches only to a node that has offered them");
    if (call?.request.kind !== "exchangeFeatures") return super.request(peerId, protocol, body, options);
    const asked = encodeClientCall({ ...call, request: { ...call.request, features: FEATURES_OF_0_4_0 } });
    const answer = decodeClientAnswer("exchangeFeatures", await super.request(peerId, protocol, asked, options));
    const features = answer.features.filter((feature) => feature !== WRITE_BATCHES);
    return encodeClientAnswer("exchangeFeatures", { ...answer, features });
  }
}
