import type { StoreOrder } from "../call-order.ts";
import type { NamespaceKeys } from "./namespace-keys.ts";

/** Returns the order of a store's calls in terms of the keys of a namespace. */
export function namespaceOrder(order: StoreOrder, names: NamespaceKeys): StoreOrder {
  return {
    inTurn(request, options, steps) {
      const keys = request.keys.map((key) => names.prefix + key);
      const ranges = request.ranges?.map((range) => names.rangeToStore(range)) ?? [];
      return order.inTurn({ ...request, keys, ranges }, options, steps);
    },
    openTurn() {
      const turn = order.openTurn();
      return { ...turn, add: (key) => turn.add(names.prefix + key) };
    },
    delayClose: (call) => order.delayClose(call),
  };
}
