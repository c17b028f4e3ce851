import { err, ok, type Result } from '@gregor/base'
import { logicalTypes, type Schema } from '@gregor/data'

const [optional, version] = [true, 1]
export const stringType: Schema = { type: 'string', optional }
const simpleTypes = new Map<string, Schema>([
  ['string', stringType],
  ['boolean', { type: 'boolean', optional }],
  ['integer', { type: 'int64', optional }],
  ['double', { type: 'float64', optional }],
  ['date', { type: 'int32', optional, name: logicalTypes.date, version }],
  ['time', { type: 'int32', optional, name: logicalTypes.time, version }],
  ['timestamp', { type: 'int64', optional, name: logicalTypes.timestamp, version }]
])

export const typeNames = [...simpleTypes.keys(), 'decimal(SCALE)']
export const hasDate = ({ name }: Schema): boolean => name === logicalTypes.date || name === logicalTypes.timestamp

function typeNamed(name: string): Schema | undefined {
  const scale = /^decimal\((\d\d?)\)$/.exec(name)?.[1]
  if (scale === undefined) return simpleTypes.get(name)
  return { type: 'bytes', optional, name: logicalTypes.decimal, version, parameters: { scale: String(Number(scale)) } }
}

/** Parses items such as `amount:decimal(2)`. The error is the first item that is malformed. */
export function parseColumnTypes(items: readonly string[]): Result<ReadonlyMap<string, Schema>, string> {
  const types = new Map<string, Schema>()
  for (const item of items) {
    const [, name = '', typeName = ''] = /^\s*(.*?)\s*:\s*([^:]*?)\s*$/.exec(item) ?? []
    const type = typeNamed(typeName.toLowerCase())
    if (name === '' || type === undefined || types.has(name)) return err(item)
    types.set(name, type)
  }
  return ok(types)
}
