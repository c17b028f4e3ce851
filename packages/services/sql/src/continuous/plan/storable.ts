import type { Column } from '../../engine/database.ts'
import { parseType, scalarsOf } from '../../engine/types.ts'
import { SqlError } from '../../sql-error.ts'

/** The types whose text says everything about a value. The text of a UNION or a VARIANT does not say what type it has. */
const STORABLE =
  /^(?:BOOLEAN|U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|BIGNUM|FLOAT|DOUBLE|VARCHAR|JSON|BLOB|BIT|UUID|DATE|INTERVAL|"?NULL"?)$|^(?:DECIMAL|ENUM|TIME|GEOMETRY)/

/** Refuses columns that would not survive being saved as state, or that have no exact text as a record key. */
export function requireStorable(columns: readonly Column[], labelOf = (name: string): string => name): void {
  for (const { name, type } of columns) {
    const other = scalarsOf(parseType(type)).find((scalar) => !STORABLE.test(scalar))
    if (other === undefined) continue
    throw new SqlError(
      'unsupported',
      `A continuous query cannot use the type ${other.replace(/\(.*/s, '')} in its state or in a record key, because such a value is saved as text and would lose its type. Cast ${labelOf(name)} to JSON or to a plain type such as VARCHAR.`
    )
  }
}
