import type { SchemaTree } from 'hyparquet'
import type { Schema, Value } from '@gregor/data'
import { UnreadableFile } from '../reader.ts'
import { Column } from './column.ts'
import { leafTypeOf } from './leaf-types.ts'

/** Reads the values of one node of a Parquet schema from the columns below it. */
export interface Assembler {
  readonly schema: Schema
  readonly columns: readonly Column[]
  readonly read: () => Value
}

type Path = readonly SchemaTree[]

const DEPTH_MAX = 64
const isRepeated = ({ element }: SchemaTree): boolean => element.repetition_type === 'REPEATED'
const definitionLevel = (path: Path): number =>
  path.slice(1).filter(({ element }) => element.repetition_type !== 'REQUIRED').length

/** Assembles rows from definition and repetition levels, as the Parquet format's "Nested Encoding" describes. */
export function assemblerOf(root: SchemaTree, bytesMax: number): Assembler {
  /** Builds the assembler for a node according to its Parquet repetition type: required, optional or repeated. */
  function field(path: Path): Assembler {
    const node = path.at(-1)!
    if (path.length > DEPTH_MAX) throw new UnreadableFile(`its schema is nested deeper than ${DEPTH_MAX} levels`)
    const inner = content(path)
    if (isRepeated(node)) return repeated(path, inner)
    if (node.element.repetition_type !== 'OPTIONAL') return inner
    const isAbsent = absence(path, inner)
    return { ...inner, schema: { ...inner.schema, optional: true }, read: () => (isAbsent() ? null : inner.read()) }
  }

  function content(path: Path): Assembler {
    const { element, children } = path.at(-1)!
    const [child] = children
    if (child === undefined) {
      const type = leafTypeOf(element)
      const column = new Column(path, type, bytesMax)
      return { schema: type.schema, columns: [column], read: () => column.value() }
    }
    const annotation = element.logical_type?.type ?? element.converted_type
    const inner = [...path, child]
    if (children.length > 1 || !isRepeated(child)) return struct(path)
    if (annotation === 'LIST') {
      // In the lists of older writers, the repeated node is the element itself.
      const isWrapper =
        child.children.length === 1 &&
        !isRepeated(child.children[0]!) &&
        !['array', `${element.name}_tuple`].includes(child.element.name)
      return repeated(inner, isWrapper ? field([...inner, child.children[0]!]) : content(inner))
    }
    if ((annotation !== 'MAP' && annotation !== 'MAP_KEY_VALUE') || child.children.length !== 2) return struct(path)
    const entry = struct(inner)
    const { read } = repeated(inner, entry)
    const [keys, values] = entry.fields.map(({ schema }) => schema) as [Schema, Schema]
    return {
      schema: { type: 'map', optional: false, keys, values },
      columns: entry.columns,
      read: () => new Map(read() as [Value, Value][])
    }
  }

  function struct(path: Path): Assembler & { readonly fields: readonly { readonly schema: Schema }[] } {
    const { children } = path.at(-1)!
    const members = children.map((child) => field([...path, child]))
    const fields = members.map(({ schema }, index) => ({ name: children[index]!.element.name, schema }))
    if (new Set(fields.map(({ name }) => name)).size < fields.length)
      throw new UnreadableFile('two of its columns have the same name')
    return {
      schema: { type: 'struct', optional: false, fields },
      fields,
      columns: members.flatMap(({ columns }) => columns),
      read: () => members.map(({ read }) => read())
    }
  }

  return struct([root])
}

/**
 * Returns a function that tests whether the node is null or empty at the current position and, if so, skips its entry.
 */
function absence(path: Path, { columns }: Assembler): () => boolean {
  const level = definitionLevel(path)
  return () => {
    if (columns[0]!.definition >= level) return false
    for (const column of columns) column.skip()
    return true
  }
}

function repeated(path: Path, item: Assembler): Assembler {
  const isEmpty = absence(path, item)
  const level = path.slice(1).filter(isRepeated).length
  const { columns } = item
  return {
    schema: { type: 'array', optional: false, items: item.schema },
    columns,
    read() {
      if (isEmpty()) return []
      const items = [item.read()]
      while (columns[0]!.repetition === level) items.push(item.read())
      return items
    }
  }
}
