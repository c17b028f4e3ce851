// These functions behave like the Buffer methods of the same names, and call those methods to report an invalid position.
// They are faster, because even optimized code on Node 20 looks up a Buffer method on each call.

export function readInt16BE(bytes: Buffer, at: number): number {
  const first = bytes[at]
  const last = bytes[at + 1]
  if (first === undefined || last === undefined) return bytes.readInt16BE(at)
  return ((first << 24) >> 16) | last
}

export function readInt32BE(bytes: Buffer, at: number): number {
  const first = bytes[at]
  const last = bytes[at + 3]
  if (first === undefined || last === undefined) return bytes.readInt32BE(at)
  return (first << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | last
}

export function readUInt32BE(bytes: Buffer, at: number): number {
  return readInt32BE(bytes, at) >>> 0
}
