// Queries of versions 1 and 2 have this JSON in their state and in the keys of their views. See `storedTablesOf`.
import {
  anySchema,
  infinityOf,
  isTime,
  JSON_LENGTH_MAX,
  jsonOf,
  jsonPrinter,
  logicalOf,
  type Value
} from '@gregor/data'

const COMMON_TIME = /^"(?:\d{4}-|(?:[01]\d|2[0-3]):|24:00:00")/

/** For Avro and Protobuf. Every time near the end of its range is infinite, and other unusual times are numbers. */
export const earlierJsonOf: typeof jsonOf = jsonPrinter({
  lengthMax: JSON_LENGTH_MAX,
  logical(schema) {
    const logical = logicalOf(schema)
    if (!isTime(logical)) return logical && ((value) => jsonOf(schema, value))
    return (count) => {
      const json = jsonOf(schema, count)
      if (COMMON_TIME.test(json)) return json
      const infinite = infinityOf(logical, count as bigint)
      return infinite && `"${infinite}"`
    }
  }
})

/** Prints a value as Kafka Connect's converter wrote it. It writes a map whose keys are not strings as pairs. */
export const writtenJsonOf: typeof jsonOf = jsonPrinter({
  logical(schema) {
    if (schema === anySchema) return (json) => json as string
    if (schema.type !== 'map' || schema.keys.type === 'string') return undefined
    const pair = ([key, item]: Value[]) =>
      `[${writtenJsonOf(schema.keys, key!)},${writtenJsonOf(schema.values, item!)}]`
    return (map) => `[${Array.from(map as Map<Value, Value>, pair).join()}]`
  }
})
