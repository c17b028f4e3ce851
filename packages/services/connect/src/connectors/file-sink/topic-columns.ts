import { posix } from 'node:path'
import type { StructSchema } from '@gregor/data'
import { widened } from '../../formats/write/known-columns.ts'
import { columnCount } from '../../formats/write/table.ts'

/** Records whose keys are data would otherwise add columns without end. The entry must also fit in a record. */
const [COLUMNS_MAX, CHARACTERS_MAX] = [2000, 500_000]
const REVISION_MAX = 999_999

/**
 * The entry in the connector's state that lets a topic's files be read as one table. DuckDB and pyarrow convert the
 * values of all files to the types of the file whose path sorts first, and may round them. Files cannot be changed, so
 * once their types differ, a lead file is written: it has no rows, sorts first, and has types that hold every value.
 */
export interface TopicColumns {
  /** Every column so far, with its widest type. */
  readonly schema: StructSchema
  /** The number of columns in the first file. Only these are in all files, so only these are in a lead file. */
  readonly sharedCount: number
  /** The directory that sorts first. */
  readonly firstDirectory: string
  /** Counts the versions of the lead file. It is 0 while all files agree. */
  readonly revision: number
}

export const columnsKeyOf = (path: string): string => `columns:${path.slice(0, path.indexOf('/'))}`

const leadSchemaOf = ({ schema, sharedCount }: Pick<TopicColumns, 'schema' | 'sharedCount'>): StructSchema => ({
  ...schema,
  fields: schema.fields.slice(0, sharedCount)
})

/** Returns the entry after a file with these columns has been added. */
export function withFile(before: TopicColumns | undefined, path: string, own: StructSchema): TopicColumns | undefined {
  const directory = posix.dirname(path)
  const fits = (it: StructSchema) => columnCount(it) <= COLUMNS_MAX && JSON.stringify(it).length <= CHARACTERS_MAX
  const all = widened(before?.schema, own) as StructSchema
  if (before === undefined)
    return fits(all) ? { schema: all, sharedCount: all.fields.length, firstDirectory: directory, revision: 0 } : before
  const { sharedCount, firstDirectory, revision } = before
  const schema = [all, { ...all, fields: all.fields.slice(0, before.schema.fields.length) }].find(fits) ?? before.schema
  let differs = false
  widened(leadSchemaOf(before), own, () => void (differs = true))
  const isOutdated =
    revision === 0
      ? differs
      : JSON.stringify(leadSchemaOf({ schema, sharedCount })) !== JSON.stringify(leadSchemaOf(before))
  return {
    schema,
    sharedCount,
    firstDirectory: `${directory}/` < `${firstDirectory}/` ? directory : firstDirectory,
    revision: revision + Number(isOutdated)
  }
}

/**
 * Returns the lead files that must exist before the file at `path` does: one for queries over its directory, and one for
 * queries over the topic. A lead file in the topic's own directory would hide the columns that are named by directories.
 */
export function leadFilesOf(columns: TopicColumns, path: string): [path: string, schema: StructSchema][] {
  const extension = /(?:\.snappy|\.gz)?\.parquet$|\.avro$/.exec(path)?.[0]
  if (columns.revision === 0 || extension === undefined) return []
  // The plus sign sorts before every character of a topic's name, and a later revision sorts before an earlier one.
  const name = `+columns+${String(REVISION_MAX - columns.revision).padStart(6, '0')}${extension}`
  return [columns.firstDirectory, posix.dirname(path)].map((directory) => [
    `${directory}/${name}`,
    leadSchemaOf(columns)
  ])
}
