import { bufferOf, isList, isMap, perSchema } from '../types/access.ts'
import { decimalOfText, printDecimal, rescaled } from '../types/decimal.ts'
import { isTime, logicalOf } from '../types/logical.ts'
import { type Field, RecordError, type Schema, type StructSchema, type Value } from '../types/schema.ts'
import { infiniteCount, infinityOf, isoText, parseTemporal } from '../types/times.ts'
import { printFloat } from './floats.ts'
import { parseJson } from './parse.ts'
import { type Json, JsonNumber } from './value.ts'

/** The limit for JSON that a broker or a command has to buffer. */
export const JSON_LENGTH_MAX = 16 << 20

type Printer = (value: Value) => string

interface PrintOptions {
  /** Prints the logical types. Where it or its result returns undefined, the physical value is printed. */
  readonly logical?: (schema: Schema) => ((value: Value) => string | undefined) | undefined
  /** A few bytes of data can expand to any amount of JSON. */
  readonly lengthMax?: number
}

export function jsonPrinter({ logical = logicalJson, lengthMax = Infinity }: PrintOptions = {}) {
  /** The length of what has been printed of the current value, including the parts that enclose the current part. */
  let length = 0

  const limited = (before: number, json: string): string => {
    length = before + json.length
    if (length > lengthMax) throw new RecordError(`The data is larger than ${lengthMax >> 20} MiB as JSON.`)
    return json
  }

  const printerOf = perSchema((schema): Printer => {
    const [special, print] = [logical(schema), physical(schema)]
    const { branchName } = schema
    return (value) => {
      if (value === null) return 'null'
      const json = special?.(value) ?? print(value)
      const name = branchName?.(json)
      return name === undefined ? json : `{${JSON.stringify(name)}:${json}}`
    }
  })

  function physical(schema: Schema): Printer {
    switch (schema.type) {
      case 'float32':
        return (value) => printFloat('float', Math.fround(value as number))
      case 'float64':
        return (value) => printFloat('double', value as number)
      case 'array': {
        const print = printerOf(schema.items)
        return (value) => list(value as Value[], print)
      }
      case 'map': {
        const [printKey, print] = [printerOf(schema.keys), printerOf(schema.values)]
        return (value) => object(value as Map<Value, Value>, printKey, print)
      }
      case 'struct': {
        // The fields are compiled on first use, because a type can contain itself.
        let print: Printer | undefined
        return (value) => (print ??= schema.isUnion ? union(schema.fields) : struct(schema))(value)
      }
      default:
        return untyped
    }
  }

  function struct({ fields }: StructSchema): Printer {
    const heads = fields.map(({ name }) => `${JSON.stringify(name)}:`)
    const printers = fields.map(({ schema }) => printerOf(schema))
    return (value) => {
      const before = length
      let json = ''
      for (let index = 0; index < heads.length; index++) {
        const item = (value as Value[])[index] ?? null
        if (item === null && fields[index]!.omitsNull) continue
        json = limited(before, `${json}${json === '' ? '' : ','}${heads[index]!}${printers[index]!(item)}`)
      }
      return `{${json}}`
    }
  }

  function union(branches: readonly Field[]): Printer {
    const printers = branches.map(({ schema }) => printerOf(schema))
    return (value) => {
      const index = (value as Value[]).findIndex((item) => item !== null)
      return index < 0 ? 'null' : printers[index]!((value as Value[])[index]!)
    }
  }

  function list(items: readonly Value[], print: Printer): string {
    return `[${joined(items, print)}]`
  }

  function object(map: ReadonlyMap<Value, Value>, printKey: Printer, print: Printer): string {
    const members = joined([...map], ([key, item]) => {
      const name = printKey(key)
      return `${name.startsWith('"') ? name : JSON.stringify(name)}:${print(item)}`
    })
    return `{${members}}`
  }

  /** Appending millions of items to a string would take many times the memory of the text. */
  function joined<Item>(items: readonly Item[], print: (item: Item) => string): string {
    return items.map((item) => limited(length + 1, print(item))).join()
  }

  function untyped(value: Value): string {
    if (typeof value === 'string') return JSON.stringify(value)
    if (typeof value === 'number' && !Number.isFinite(value)) return `"${value}"`
    if (value === null || typeof value !== 'object') return String(value)
    if (value instanceof JsonNumber) return value.text
    if (isList(value)) return list(value, untyped)
    return isMap(value) ? object(value, untyped, untyped) : `"${bufferOf(value).toString('base64')}"`
  }

  return (schema: Schema | null, value: Value): string => {
    length = 0
    return limited(0, (schema === null ? untyped : printerOf(schema))(value))
  }
}

function logicalJson(schema: Schema): ((value: Value) => string | undefined) | undefined {
  const logical = logicalOf(schema)
  if (logical?.kind === 'json') return (value) => value as string
  if (logical?.kind === 'decimal')
    return (value) => {
      const decimal = logical.read(value)
      return decimal && printDecimal(rescaled(decimal, logical.scale) ?? decimal)
    }
  if (!isTime(logical)) return undefined
  const end = logical.kind === 'timestamp' ? 'Z"' : '"'
  return (value) => {
    const count = logical.read(value)
    if (count === undefined) return undefined
    // Only one count is printed as infinity, so that the text always converts back to the same value.
    const infinite = infinityOf(logical, count)
    return infinite && count === infiniteCount(logical, infinite)
      ? `"${infinite}"`
      : `"${isoText(logical, count)}${end}`
  }
}

/**
 * Prints the one JSON form that every interface shows. Numbers keep all their digits, dates and times are ISO 8601
 * strings, and bytes are base64. A map key that is not a string is replaced with its JSON text.
 */
export const jsonOf = jsonPrinter()

/** Like `jsonOf`, but throws a RecordError if the text would exceed `JSON_LENGTH_MAX`. */
export const limitedJsonOf = jsonPrinter({ lengthMax: JSON_LENGTH_MAX })

const physicalJsonOf = jsonPrinter({ logical: () => undefined })

/**
 * Converts a decimal or a time from the form that `jsonOf` prints to the JSON of its physical type, which an encoder
 * understands. Returns undefined for any other value, and if the type cannot hold the value exactly.
 */
export function physicalJson(schema: Schema, json: Json): Json | undefined {
  const logical = logicalOf(schema)
  let value: Value | undefined
  if (logical?.kind === 'decimal' && json instanceof JsonNumber) {
    const given = decimalOfText(json.text)
    const decimal = given && rescaled(given, logical.scale, logical.precision)
    value = decimal && logical.write(decimal)
  } else if (isTime(logical) && typeof json === 'string' && schema.type !== 'string') {
    const count = parseTemporal(logical, json)
    value = count === undefined ? undefined : logical.write(count)
  }
  if (typeof value === 'number' || typeof value === 'bigint') return new JsonNumber(String(value))
  const parsed = value === undefined ? undefined : parseJson(physicalJsonOf(schema, value))
  return parsed?.ok ? parsed.value : undefined
}
