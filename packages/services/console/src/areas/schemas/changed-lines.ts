import { plural } from '@gregor/base/format'
import type { SchemaText } from '@gregor/console-api/responses'
import { diffArrays } from 'diff'

export interface ChangedLine {
  readonly kind: 'same' | 'added' | 'removed' | 'folded'
  readonly text: string
}

type Compared = Pick<SchemaText, 'schema' | 'references'>

const CONTEXT_LINES = 8
/** The cost of a diff grows with the square of this limit. Above the limit, the whole schema is shown as replaced. */
const MAX_EDIT_LENGTH = 1000

export function changedLines(before: Compared, after: Compared): ChangedLine[] {
  const [older, newer] = [linesOf(before), linesOf(after)]
  const changes = diffArrays(older, newer, { maxEditLength: MAX_EDIT_LENGTH, comparator: isSame })
  if (changes === undefined) return [...marked('removed', older), ...marked('added', newer)]
  return changes.flatMap(({ added, removed, value }) =>
    added || removed ? marked(added ? 'added' : 'removed', value) : folded(value)
  )
}

/** Two versions may differ only in their references. */
function linesOf({ schema, references }: Compared): string[] {
  const notes = references.map(({ name, subject, version }) => `// ${name} is version ${version} of ${subject}`)
  return [...notes, ...schema.trimEnd().split(/\r?\n/)]
}

/** In JSON, a line gains a trailing comma when another line is added after it. */
const isSame = (a: string, b: string): boolean => a === b || a === `${b},` || b === `${a},`

const marked = (kind: ChangedLine['kind'], texts: readonly string[]): ChangedLine[] =>
  texts.map((text) => ({ kind, text }))

function folded(texts: readonly string[]): ChangedLine[] {
  const lines = marked('same', texts)
  const hidden = lines.length - 2 * CONTEXT_LINES
  return hidden < CONTEXT_LINES
    ? lines
    : lines.toSpliced(CONTEXT_LINES, hidden, { kind: 'folded', text: `… ${plural(hidden, 'unchanged line')}` })
}
