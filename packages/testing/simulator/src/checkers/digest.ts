/** FNV-1a (Fowler, Noll, Vo) hash of bytes. It is simple, fast and good enough to detect accidental differences. */
export function digestOf(bytes: Uint8Array, start = 0x811c9dc5): number {
  let hash = start
  for (let index = 0; index < bytes.length; index++) hash = Math.imul(hash ^ bytes[index]!, 0x01000193)
  return hash >>> 0
}

export function digestOfText(text: string, start = 0x811c9dc5): number {
  let hash = start
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193)
  return hash >>> 0
}
