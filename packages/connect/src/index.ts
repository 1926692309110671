/**
 * The client for applications that only connect to a cluster. It dials over TLS, and has no dependencies and no native
 * code.
 * @packageDocumentation
 */
export * from "@aspenjs/client/libp2p";
