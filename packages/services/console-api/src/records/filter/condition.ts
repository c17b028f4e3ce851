import type { Json } from '@gregor/data'

export const filterScopes = ['all', 'key', 'value', 'headers'] as const

export interface Filter {
  /** What the user typed. An empty string matches everything. */
  readonly search: string
  readonly scope: (typeof filterScopes)[number]
  readonly key?: string | undefined
  /** The IANA time zone of the times in `search` that do not name one. Defaults to UTC. */
  readonly zone?: string | undefined
}

export interface FieldPath {
  /** The path as it was typed. */
  readonly text: string
  readonly names: readonly string[]
  /** `top` is for `$.a`, and `any` is for pasted JSON. `nearest` looks deeper only if the top level lacks the field. */
  readonly depth: 'top' | 'nearest' | 'any'
}

export interface Operand {
  readonly text: string
  /** A quoted operand is always a string, and `*` in it is not a wildcard. */
  readonly isQuoted: boolean
  /** Set if the operand is a JSON object or array. */
  readonly json?: Json
}

export type Operator = '=' | '!=' | '<' | '<=' | '>' | '>=' | 'contains'

export interface Comparison {
  readonly kind: 'comparison'
  readonly path: FieldPath
  readonly operator: Operator
  /** The field is compared with each operand. There are several operands in `status in (a, b)`. */
  readonly operands: readonly Operand[]
}

export type Condition =
  | Comparison
  /**
   * `literal` is the text of a whole filter that was also parsed as comparisons. It never matches just a part of a
   * name or a value.
   */
  | { readonly kind: 'text' | 'literal'; readonly text: string }
  | { readonly kind: 'pattern'; readonly source: string; readonly flags: string }
  | { readonly kind: 'not'; readonly part: Condition }
  | { readonly kind: 'and' | 'or'; readonly parts: readonly Condition[] }

export function comparisonsIn(condition: Condition): Comparison[] {
  if (condition.kind === 'comparison') return [condition]
  if (condition.kind === 'not') return comparisonsIn(condition.part)
  return 'parts' in condition ? condition.parts.flatMap(comparisonsIn) : []
}
