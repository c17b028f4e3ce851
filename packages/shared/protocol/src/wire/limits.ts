/**
 * These limits cap the memory that the decoder allocates for one message. In addition, a count is rejected if that many
 * elements cannot fit in the remaining bytes. Kafka 4.4 has the same per-array and per-struct limits.
 */
export const ARRAY_ELEMENTS_MAX = 1_000_000

/** The maximum number of tagged fields in one struct or header (KIP-482). */
export const TAGGED_FIELDS_MAX = 10_000

/** The maximum total number of array elements in a message. A per-array limit alone would not bound nested arrays. */
export const MESSAGE_ELEMENTS_MAX = 1_000_000
