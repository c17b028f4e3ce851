import { isSameDecimal, parseDecimal, RecordError } from '@gregor/data'

/** A double keeps every number of up to 15 digits. */
const MAY_BE_ROUNDED = /[\d.]{16}|\de/i
const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*/gis

function survives(token: string): boolean {
  if (/^-?\d+$/.test(token) && BigInt(token) >= -(2n ** 63n) && BigInt(token) < 2n ** 64n) return true
  const [given, stored] = [parseDecimal(token), parseDecimal(String(Number(token)))]
  return given !== undefined && stored !== undefined && (given.digits === '' || isSameDecimal(given, stored))
}

/** MySQL stores a number in a JSON column as a 64-bit integer or as a double, and does not warn when it rounds one. */
export function checkMysqlNumbers(json: string): string {
  if (!MAY_BE_ROUNDED.test(json)) return json
  for (const [token] of json.matchAll(TOKENS)) {
    if (!token.startsWith('"') && !survives(token))
      throw new RecordError("MySQL's JSON type would round a number in the value. Change the column to longtext.")
  }
  return json
}
