/**
 * These limits cap the memory that the decoder allocates for one message. In addition, a count is rejected if that many
 * elements cannot fit in the remaining bytes. Kafka 4.4 has the same per-array and per-struct limits.
 */
export const ARRAY_ELEMENTS_MAX = 1_000_000

/** The maximum number of tagged fields in one struct or header (KIP-482). */
export const TAGGED_FIELDS_MAX = 10_000

/** The maximum total number of array elements in a message. A per-array limit alone would not bound nested arrays. */
export const MESSAGE_ELEMENTS_MAX = 1_000_000

/** The estimated memory for one array element: its decoded form, the objects that serve it, and its response. */
export const ELEMENT_COST = 512

/** The estimated memory for each byte of a string, which is decoded, used in keys and often quoted in the response. */
export const STRING_BYTE_COST = 8

/** Thrown before a message takes more memory than its reader or writer allows. */
export class MessageTooCostly extends Error {
  override readonly name = 'MessageTooCostly'
}
