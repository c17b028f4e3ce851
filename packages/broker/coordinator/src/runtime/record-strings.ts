/** The maximum number of bytes in a record's string field. */
const STRING_BYTES_MAX = 0x7fff

export const fitsInRecord = (text: string): boolean =>
  text.length * 3 <= STRING_BYTES_MAX || Buffer.byteLength(text) <= STRING_BYTES_MAX
