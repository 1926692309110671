/** Counts and describes the nodes that have responded at the listed addresses, and those that have not. */
import type { NodeRecord } from "@aspenjs/ports";
import { shortAddress, type NodeDescription } from "@aspenjs/protocol/internal";
import type { AddressReport } from "./member-survey.ts";

export function addressOf({ addresses: [address] }: Pick<NodeRecord, "addresses">): string {
  return address === undefined ? "no address" : shortAddress(withoutPeerId(address));
}

export function withoutPeerId(address: string): string {
  return address.replace(/\/p2p\/[^/]+$/, "");
}

export function nameOf({ address, name = address }: AddressReport, reports: readonly AddressReport[]): string {
  const hasSeveral = reports.filter((report) => report.name === name).length > 1;
  return shortAddress(name) + (hasSeveral ? ` at ${shortAddress(address)}` : "");
}

/** Returns the nodes that have responded, each once even if the list has several of its addresses. */
export function respondingNodes(reports: readonly AddressReport[]): NodeDescription[] {
  const nodes = reports.flatMap((report) => (report.kind === "node" ? [report.node] : []));
  return [...new Map(nodes.map((node) => [node.peerId, node])).values()];
}

export function possibleVoters(reports: readonly AddressReport[]): NodeDescription[] {
  return respondingNodes(reports).filter(({ isPermanentLearner }) => isPermanentLearner !== true);
}

/**
 * Counts the members that the list stands for, including this node. An address without a response counts as a further
 * member, which can only overestimate the majority. Other nodes that never vote are left out.
 */
export function memberCount(reports: readonly AddressReport[]): number {
  return 1 + possibleVoters(reports).length + missingOf(reports).length;
}

export function missingOf(reports: readonly AddressReport[]): string[] {
  return reports.flatMap((report) => {
    const name = nameOf(report, reports);
    switch (report.kind) {
      case "self":
      case "node":
        return [];
      case "unasked":
        return `${name} has not answered yet`;
      case "clone":
        return `${name} runs on a clone of this directory`;
      case "otherSecret":
        return `${name} has another secret`;
      case "unreachable":
        return `${name} cannot be reached (${report.reason})`;
      case "refusing":
        return `${name} refuses this node (${report.reason})`;
    }
  });
}

/**
 * Whether the list does not reveal the number of nodes: a DNS name in it leads to several, or may do so later because
 * so far it leads only to this one.
 */
export function isCountUnknown(reports: readonly AddressReport[]): boolean {
  const isAlone = reports.every(({ kind }) => kind === "self");
  const nodeAt = (report: AddressReport) =>
    report.kind === "node" ? report.node.peerId : report.kind === "self" ? "" : report.address;
  return reports.some((report) => {
    if (report.kind === "node" && report.hasSameName === true) return true;
    if (isAlone) return /^\/dns\w*\/(?!localhost\/)/.test(report.name ?? "");
    const isHeard = report.name !== undefined && (report.kind === "node" || report.kind === "self");
    return (
      isHeard &&
      reports.some(
        (other) => other.name === report.name && other.kind !== "unasked" && nodeAt(other) !== nodeAt(report),
      )
    );
  });
}
