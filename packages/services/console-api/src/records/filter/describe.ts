import type { FilterReading } from '../responses.ts'
import { type Comparison, comparisonsIn, type Condition, type Filter, type Operator } from './condition.ts'
import { parseFilter } from './parse.ts'
import { comparesTime } from './times.ts'

const advice =
  'Write conditions such as `status = failed and total > 100`. The operators are `=`, `!=`, `<`, `<=`, `>`, `>=`, `contains` and `in (a, b)`. To search for literal text, put it in quotes.'

const verbs: Readonly<Record<Operator, string>> = {
  '=': 'is',
  '!=': 'is present and is not',
  '<': 'is less than',
  '<=': 'is at most',
  '>': 'is greater than',
  '>=': 'is at least',
  contains: 'contains'
}

const subjects = { all: 'the record', key: 'the key', value: 'the value', headers: 'a header' }

/** Explains to the user how the filter was read. Returns undefined if there is no filter. */
export function describeFilter({ search, scope, zone = 'UTC' }: Filter): FilterReading | undefined {
  if (search.trim() === '') return undefined
  const { condition, problem } = parseFilter(search)
  const comparisons = comparisonsIn(condition)
  const hasTime = comparisons.some(comparesTime)
  return {
    text: describe(condition, subjects[scope]) + (hasTime ? ` (times are in ${zone})` : ''),
    fields: [...new Set(comparisons.flatMap(({ path }) => path.text || []))],
    problem: problem && `The filter could not be parsed as a condition, because ${problem}. ${advice}`
  }
}

/** The page shows text between backticks as code. */
const code = (text: string): string => (text === '' ? 'empty' : `\`${text.replaceAll('`', "'")}\``)

function describe(condition: Condition, subject: string): string {
  switch (condition.kind) {
    case 'text':
      return `${subject} contains the text ${code(condition.text)}`
    case 'literal':
      return `${subject} contains the text ${code(condition.text)} as whole words`
    case 'pattern':
      return `${subject} matches the regular expression ${code(condition.source)}`
    case 'comparison':
      return describeComparison(condition, subject)
    case 'not':
      return `not (${describe(condition.part, subject)})`
    default: {
      const { kind, parts } = condition
      const needsParentheses = (part: Condition): boolean => kind === 'and' && part.kind === 'or'
      const texts = parts.map((part) =>
        needsParentheses(part) ? `(${describe(part, subject)})` : describe(part, subject)
      )
      return texts.join(kind === 'or' ? ', or ' : ' and ')
    }
  }
}

function describeComparison({ path, operator, operands }: Comparison, subject: string): string {
  const values = operands.map(({ text, isQuoted }) => code(isQuoted ? `"${text}"` : text)).join(' or ')
  return path.text === '' ? `${subject} has the fields ${values}` : `${code(path.text)} ${verbs[operator]} ${values}`
}
