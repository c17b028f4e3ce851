import { fieldOf } from '@gregor/data'
import type { BadRow, GoodRow } from '../../formats/read/reader.ts'
import type { Config, ConnectRecord, Header } from '../../kit/index.ts'
import { plainJson } from '../../values/plain-json.ts'

export const headersOf = (file: string, line?: number): Header[] => [
  { key: 'file.name', value: Buffer.from(file) },
  ...(line === undefined ? [] : [lineHeader(line)])
]

const lineHeader = (line: number): Header => ({ key: 'file.line', value: Buffer.from(String(line)) })

/** Returns a function that turns the rows of one file into records. */
export function recordMaker(config: Config, file: string): (row: GoodRow) => ConnectRecord | BadRow {
  const topic = config.string('topic')
  const keyField = config.optional('key.field') || undefined
  const nameHeader = headersOf(file)[0]!
  return ({ schema, value, line, next }) => {
    const key = keyField === undefined ? { schema: null, value: null } : fieldOf(schema, value, keyField)
    if (key === undefined) {
      const problem = `line ${line} has no field ${JSON.stringify(keyField)}, which is specified in key.field`
      return { line, next, problem, bytes: Buffer.from(plainJson(schema, value)) }
    }
    const headers = [nameHeader, lineHeader(line)]
    return { topic, keySchema: key.schema, key: key.value, valueSchema: schema, value, headers }
  }
}
