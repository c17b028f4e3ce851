/**
 * These limits bound how much memory one message can make the decoder allocate. In addition, no count may exceed what
 * the remaining bytes could hold. Kafka 4.4 has the same per-array and per-struct limits.
 */
export const ARRAY_ELEMENTS_MAX = 1_000_000

/** The maximum number of tagged fields in one struct or header (KIP-482). */
export const TAGGED_FIELDS_MAX = 10_000

/** The element limit across all arrays of a message, so that nested arrays cannot multiply the per-array limit. */
export const MESSAGE_ELEMENTS_MAX = 1_000_000
