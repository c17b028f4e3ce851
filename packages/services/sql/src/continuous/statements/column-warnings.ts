import { declaredColumns } from '../../tables/columns.ts'
import { metadataColumns } from '../../tables/table.ts'
import type { PlanOutput } from '../plan/plan.ts'
import { avroRowsOf } from '../run/avro-rows.ts'

/** Returns a warning for each column whose name Avro does not allow. */
export const renamedFields = ({ columns }: Pick<PlanOutput, 'columns'>): string[] =>
  avroRowsOf(columns).fields.flatMap((field, index) =>
    field === columns[index]!.name
      ? []
      : `The column ${columns[index]!.name} is written as ${field}, because Avro does not allow its name. Choose another name with AS.`
  )

/** Returns a warning for each column that downstream queries will see under a different name, such as `_offset_1`. */
export function renamedColumns(topic: string, { columns, key }: Pick<PlanOutput, 'columns' | 'key'>): string[] {
  const read = declaredColumns(columns).columns
  return columns.flatMap(({ name }, index) => {
    // No warning is needed if `_key` is a view's only key column, because the metadata column then has the same values.
    if (
      metadataColumns.every((column) => column.name !== name.toLowerCase()) ||
      (name === '_key' && key.length === 1 && key[0] === name)
    )
      return []
    return `Queries over ${topic} see the column ${name} as ${read[index]!.name}, because every table has a metadata column with that name. Choose another name with AS.`
  })
}
