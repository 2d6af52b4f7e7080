/** Reads a value that `buildPage` has embedded in the page. */
export function readEmbedded<T>(id: 'data' | 'worker'): Promise<T> {
  const base64 = document.getElementById(id)?.textContent ?? '';
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return new Response(stream).json();
}
