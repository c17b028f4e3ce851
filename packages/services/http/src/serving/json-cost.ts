const [quote, backslash, openBrace, openBracket, comma, colon] = Buffer.from('"\\{[,:')

/** An empty Map takes about this much, and so does an array once it has one element. */
const CONTAINER_BYTES = 192
/** A key or value with its slot in the container. */
const MEMBER_BYTES = 40

/** Estimates the memory for parsing a JSON text, which is up to 100 times its size. The text does not have to be valid. */
export function jsonCost(text: Buffer): number {
  // The text is decoded, and its strings are usually printed and encoded again.
  let cost = 3 * text.length
  let isInString = false
  for (let at = 0; at < text.length; at++) {
    const byte = text[at]
    if (byte === backslash) at++
    else if (byte === quote) isInString = !isInString
    else if (isInString) continue
    else if (byte === openBrace || byte === openBracket) cost += CONTAINER_BYTES
    else if (byte === comma || byte === colon) cost += MEMBER_BYTES
  }
  return cost
}
