/** A page knows neither its machine nor its process. */
export function thisProcess(): { readonly host?: string; readonly pid?: number } {
  return {};
}

export function heapBytesMax(): number {
  return Infinity;
}
