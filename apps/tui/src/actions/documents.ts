/** The dialogs that create, share and remove documents, and that stop or continue the import of their keys. */
import type { DocumentStatus } from "@aspenjs/kv";
import { DOCUMENT_ACCESSES } from "@aspenjs/kv/internal";
import { parseDuration, printable, UsageError } from "@aspenjs/operator/internal";
import type { Dialog } from "../state/dialog.ts";
import { codeLines } from "../view/qr-code.ts";

export function createDocumentDialog(): Dialog {
  return {
    title: "Create a document",
    fields: [
      { name: "name", label: "Name", hint: "such as notes" },
      { name: "ticket", label: "Ticket", hint: "of a document that exists; empty for a new one" },
    ],
    review: ({ name = "", ticket = "" }) => {
      if (name === "") throw new UsageError("a document needs a name");
      const what = ticket.trim() === "" ? "a new document" : "a copy of the document of the ticket";
      return { lines: [`Every node gets ${what}, under the name ${printable(name)}.`] };
    },
    act: async ({ name = "", ticket = "" }, { cluster, options }) => {
      const given = ticket.replaceAll(/\s/g, "");
      await cluster.client.documents.create(name, given === "" ? options : { ...options, ticket: given });
      return { kind: "done", text: `${printable(name)} is created` };
    },
  };
}

export function shareDocumentDialog({ name }: DocumentStatus): Dialog {
  return {
    title: "Share a document",
    fields: [
      { name: "access", label: "Access", initial: "read", hint: "read or write" },
      { name: "prefix", label: "Key prefix", hint: "empty for every key" },
      { name: "ttl", label: "Lifetime", initial: "24h", hint: "such as 24h or 7d; empty: it does not expire" },
    ],
    review: (values) => {
      const { grant } = requestOf(values);
      const keys = grant.prefix === "" ? "every key" : `keys that start with ${printable(grant.prefix)}`;
      return {
        lines: [
          `The holder of the ticket gets a copy with ${grant.access} access to ${keys}.`,
          "It is shown on this screen.",
        ],
      };
    },
    act: async (values, { cluster, options }) => {
      const { grant, ttlMs } = requestOf(values);
      const request = { ...options, grants: [grant], ...(ttlMs === undefined ? {} : { ttlMs }) };
      const ticket = await cluster.client.documents.open(name).createTicket(request);
      const notes = ["Keep it secret. On another machine: aspen doc join notes.aspendoc TICKET"];
      return {
        kind: "page",
        page: { title: `A ticket for ${printable(name)}`, notes, text: ticket, code: codeLines(ticket) },
      };
    },
  };
}

function requestOf({ access = "", prefix = "", ttl = "" }: Readonly<Record<string, string>>) {
  const chosen = DOCUMENT_ACCESSES.find((candidate) => candidate === access.trim());
  if (chosen === undefined) throw new UsageError("the access is read or write");
  return {
    grant: { access: chosen, prefix },
    ttlMs: ttl.trim() === "" ? undefined : parseDuration(ttl.trim()),
  };
}

export function removeDocumentDialog({ name }: DocumentStatus): Dialog {
  return {
    title: "Remove a document",
    review: () => ({
      lines: [
        "Deletes the copies of all nodes. Copies of others stay; if there are none, the document is lost.",
        "Keys of the cluster that were imported from it stay.",
      ],
      proof: name,
    }),
    act: async (_values, { cluster, options }) => {
      await cluster.client.documents.remove(name, options);
      return { kind: "done", text: `${printable(name)} is removed` };
    },
  };
}

export function toggleImportDialog({ name, imported }: DocumentStatus): Dialog {
  const isEnabled = imported?.isEnabled !== true;
  return {
    title: isEnabled ? "Continue an import" : "Stop an import",
    review: () => {
      if (imported === undefined) throw new UsageError("no keys are imported from this document");
      return {
        lines: [
          isEnabled ? "The cluster follows the keys of the document again." : "The imported keys stay as they are.",
        ],
      };
    },
    act: async (_values, { cluster, options }) => {
      await cluster.client.documents.change(name, { isEnabled }, options);
      return { kind: "done", text: `the import from ${printable(name)} is ${isEnabled ? "enabled" : "disabled"}` };
    },
  };
}
