import { limitedJsonOf, type TypedValue } from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { ValueColumns } from './columns.ts'
import { branchOf, codecCacheOf, decode } from './decode/schema-decoder.ts'
import { columnsOfMost, inferColumns } from './infer.ts'
import { MAJORITY } from './inferred/kinds.ts'
import { nanoFieldsOf } from './nano-fields.ts'
import { type PartitionRange, sampleValues } from './sample.ts'

const SAMPLE_RECORDS = 1000

const isEventWithoutRow = (value: Buffer): boolean =>
  value.includes('"op"') && /"after"\s*:\s*null/.test(value.toString('latin1'))

export async function decodedSample(context: ChildContext, topic: string, ranges: readonly PartitionRange[]) {
  // Records may use schemas of other subjects, for example with the record name strategy.
  const codecs = codecCacheOf(context)
  const values: Buffer[] = []
  const typedValues: TypedValue[] = []
  for (const { value, schemaHeader } of await sampleValues(context, ranges, SAMPLE_RECORDS)) {
    const opened = await codecs.loadAndOpen(value, schemaHeader, `${topic}-value`)
    const decoded = opened && decode(opened, limitedJsonOf)
    values.push(decoded?.ok ? decoded.value.json! : value)
    if (decoded?.ok && decoded.value.typed) typedValues.push(decoded.value.typed)
  }
  return { values, typedValues, nanoFields: nanoFieldsOf(typedValues) }
}

export async function sampledColumns(
  context: ChildContext,
  topic: string,
  ranges: readonly PartitionRange[]
): Promise<ValueColumns> {
  const { values, typedValues, nanoFields } = await decodedSample(context, topic, ranges)
  if (typedValues.length > 0 && typedValues.length >= values.length * MAJORITY)
    return columnsOfMost(typedValues.map(branchOf), 'registry', nanoFields)
  const columns = inferColumns(values)
  if (columns.inferred === undefined || values.length === 0 || !values.every(isEventWithoutRow)) return columns
  // After a bulk delete, only earlier change events show the columns.
  const earlier = await sampleValues(context, ranges, SAMPLE_RECORDS, (value) => !isEventWithoutRow(value))
  return inferColumns([...earlier.map(({ value }) => value), ...values])
}
