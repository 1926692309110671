/** Members and connections for tests that run no node. */
export const peerOf = (nodeId) => `peer-${nodeId}`;
export const addressOf = (nodeId) => `/dns/host-${nodeId}/tcp/7600`;
export const recordOf = (nodeId) => ({ nodeId, peerId: peerOf(nodeId), addresses: [addressOf(nodeId)] });

export function membershipOf(voters, learners = [], outgoingVoters = []) {
  const nodes = [...new Set([...voters, ...outgoingVoters, ...learners])].map(recordOf);
  return { voters, learners, outgoingVoters, nodes };
}

/** The part of a transport that tells who is connected. The test connects and disconnects the peers. */
export function createConnections(...connectedPeers) {
  const listeners = new Set();
  const change = (kind, peerId) => {
    const others = transport.connectedPeers.filter((each) => each !== peerId);
    transport.connectedPeers = kind === "connected" ? [...others, peerId] : others;
    for (const listener of listeners) listener({ kind, peerId });
  };
  const transport = {
    connectedPeers,
    listeners,
    onPeerEvent(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    open: (peerId) => change("connected", peerId),
    close: (peerId) => change("disconnected", peerId),
  };
  return transport;
}

/** The `outcome` of the result is "pending" until it becomes the value or the error of the promise. */
export function observe(promise) {
  const state = { outcome: "pending" };
  const note = (outcome) => void (state.outcome = outcome);
  promise.then(note, note);
  return state;
}
