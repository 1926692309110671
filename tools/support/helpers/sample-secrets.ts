/**
 * Tickets and secrets that grant no access. Tests pass them in the wrong place, and check that no output shows them.
 */
export const SAMPLE_SECRETS = {
  hex: "9901919a9117ec06f971545cc946f8382f460da75a62f974b1f2b6772f8d3a20",
  base32: "teazdgurc7wan6lrkromsrxyhaxumdnhljrps5fr6k3hol4nhiqa",
  base64: "mQGRmpEX7Ab5cVRcyUb4OC9GDadaYvl0sfK2dy+NOiA=",
  clientTicket:
    "aspenclientraavbg2zv6hj4rwdzkzjtcg3nfzxg5lyea4gky3bhbswimrtmiytczjuhaydsylggyydqntemrstsyrtmi4gnalykexws4buf4ytenzogaxd" +
    "alrrf52gg4bpgm2tmmrxf5yde4bpgezeim2ln5xvotkmgrzfsoloku2dgrtvnj4em4dzmfltg5cdnzwucwdkgzegkurugr2dkwtqjztegqksobfgkylenvuw" +
    "5ahwlaql2c7budvje2iyqdmmynhq2evjffltqgdcnph7rh4di42wir4spnz",
  joinTicket:
    "aspenquaxqibymvrwcodfmqzdgyrrgfstiobqhfqwmnrqha3gizdfhfrdgyrym2axqujpnfydilzrgi3s4mbogaxdcl3umnyc6mzvgyzdol3qgjyc6mjsiqzu" +
    "w33pk5guyndsle4w4vjugndhk2tyizyhsykxgn2eg3tnifmgunsimvjdindugvnhattginave4cklaqlgkfno2krgqbplkqso5yces5lyw6tgenhc3tr7xzg",
  documentTicket:
    "aspendochQFYIHtdiu23HTzuTUGPb65j1OpzbsfsccLakTdho-f2RlVsWCA__2poVhN6Ynm3DS0hCu4_7L2iJBy_C-2d_npH8XGM_oGEZXdyaXRlYPZYQHLB9" +
    "2jZpHhtSQ_XqEAE-Com2DQ7Nf2ENrUcqVgwcRTuVUK16CvGrQXOKwrR7nISJ4yQwxtc-oQX35IdMv6IvgaA",
};

const PART_LENGTH = 12;

/**
 * Returns the lines of the text that contain any 12 consecutive characters of the secret, ignoring case. A ticket's
 * prefix, such as `aspenclient`, is not secret.
 */
export function linesRepeating(secret: string, text: string): string[] {
  const content = secret.replace(/^aspen(?:client|doc)?/, "").toLowerCase();
  const parts = Array.from({ length: content.length - PART_LENGTH + 1 }, (_, at) =>
    content.slice(at, at + PART_LENGTH),
  );
  return text.split("\n").filter((line) => parts.some((part) => line.toLowerCase().includes(part)));
}
