import { SqlError } from '../../sql-error.ts'
import { columnRef, functionCall } from '../build.ts'
import type { ColumnRef, Expression, FunctionCall } from '../tree.ts'
import { expressionsIn, mapExpressions, mapFields } from '../walk.ts'
import type { Analyzer } from './analyzer.ts'
import { clockKeywords, isVolatileCall } from './functions.ts'
import { isId } from './ids.ts'
import { unsupported } from './relation.ts'
import { findColumn, type ScopeColumn, unknownColumn } from './scope.ts'

export interface Names {
  readonly scope: readonly ScopeColumn[]
  /** The resolved items of the select list, by lowercase alias. A column with the same name takes precedence. */
  readonly aliases?: ReadonlyMap<string, Expression>
  /** The parameters of the enclosing lambdas, in lowercase. */
  readonly parameters?: readonly string[]
}

/** These functions name each struct member after the column that is passed as its value. */
const structBuilders = new Set(['struct_pack', 'struct_insert', 'struct_update', 'union_value'])

export const memberOf = (struct: Expression, name: string): Expression => ({
  class: 'OPERATOR',
  type: 'STRUCT_EXTRACT',
  alias: '',
  children: [struct, { class: 'CONSTANT', type: 'VALUE_CONSTANT', alias: '', literal: { kind: 'STRING', text: name } }]
})

/** Replaces column names with their ids, and rejects expressions that are not allowed in any continuous query. */
export function resolve(analyzer: Analyzer, root: Expression, names: Names): Expression {
  const resolved = mapExpressions(root, (expression): Expression | undefined => {
    const position = expression.query_location
    switch (expression.class) {
      case 'COLUMN_REF':
        return { ...resolveColumn(analyzer, expression, names), alias: expression.alias }
      case 'FUNCTION':
        return resolveCall(analyzer, expression, names)
      case 'LAMBDA': {
        if (expression.syntax_type !== 'LAMBDA_KEYWORD') return undefined
        const own = expressionsIn(expression.lhs).flatMap((part) =>
          part.class === 'COLUMN_REF' ? part.column_names : []
        )
        const parameters = [...(names.parameters ?? []), ...own.map((name) => name.toLowerCase())]
        const reserved = parameters.find(isId)
        if (reserved) throw new SqlError('invalid', `The name ${reserved} is reserved. Rename the parameter.`, position)
        return { ...expression, expr: resolve(analyzer, expression.expr, { ...names, parameters }) }
      }
      case 'SUBQUERY':
        throw unsupported(
          'A continuous query cannot have a subquery in an expression. Join the subquery in FROM instead.',
          position
        )
      case 'STAR':
      case 'POSITIONAL_REFERENCE':
        throw unsupported(
          'A continuous query cannot use *, COLUMNS or # inside an expression. Name the columns.',
          position
        )
      case 'COLLATE':
        throw unsupported('A continuous query cannot use COLLATE. Compare the results of lower() instead.', position)
      default:
        return undefined
    }
  })
  return { ...resolved, alias: '' }
}

function resolveColumn(analyzer: Analyzer, reference: ColumnRef, { scope, aliases, parameters }: Names): Expression {
  const { column_names: path, query_location: position } = reference
  const first = path[0]?.toLowerCase() ?? ''
  if (parameters?.includes(first)) return reference
  const column = findColumn(scope, path, position)
  if (column) return column.fields.reduce(memberOf, { ...reference, column_names: [column.id] })
  const aliased = aliases?.get(first)
  if (aliased) {
    // Reject an alias of a volatile expression, because each use of the alias would evaluate the expression again.
    if (isVolatile(analyzer, aliased))
      throw new SqlError(
        'invalid',
        `The value of ${first} changes each time it is evaluated. Compute it in a subquery.`,
        position
      )
    return path.slice(1).reduce(memberOf, aliased)
  }
  if (path.length > 1 || !clockKeywords.has(first)) throw unknownColumn(scope, path, position)
  analyzer.volatile ??= { name: first, position }
  return reference
}

function resolveCall(analyzer: Analyzer, written: FunctionCall, names: Names): Expression {
  const name = written.function_name.toLowerCase()
  const qualifier = written.qualified_name.path.slice(0, -1)
  // `x.lower()` means `lower(x)`.
  const isMethod =
    qualifier.length > 0 && !['main', 'system', 'system.main', 'pg_catalog'].includes(qualifier.join('.'))
  const operands = [...(isMethod ? [{ name: '', expression: columnRef(...qualifier) }] : []), ...written.arguments]
  const call = {
    ...written,
    ...(isMethod && { schema: '', catalog: '', qualified_name: functionCall(name).qualified_name }),
    function_name: name,
    arguments: operands.map((operand, index) => {
      const { expression } = operand
      const isMember = structBuilders.has(name) && (index > 0 || name === 'struct_pack' || name === 'union_value')
      if (!isMember || operand.name !== '' || expression.class !== 'COLUMN_REF') return operand
      const member = expression.column_names.at(-1) ?? ''
      return { name: member, expression: { ...expression, alias: member } }
    })
  }
  if (isVolatileCall(analyzer.functions, call))
    analyzer.volatile ??= { name: `${name}()`, position: written.query_location }
  return mapFields(call, (field) =>
    mapExpressions(field, (part) => ({ ...resolve(analyzer, part, names), alias: part.alias }))
  )
}

/** Equal for expressions that differ only in their position and alias. */
export const fingerprint = (expression: Expression): string =>
  JSON.stringify({ ...expression, alias: '' }, (key, value: unknown) =>
    key === 'query_location' || key === 'qualified_name' ? undefined : value
  )

export const isAggregate = (analyzer: Analyzer, expression: Expression): expression is FunctionCall =>
  expression.class === 'FUNCTION' && analyzer.functions.aggregates.has(expression.function_name)

export const isVolatile = (analyzer: Analyzer, expression: Expression): boolean =>
  expressionsIn(expression).some((part) => part.class === 'FUNCTION' && isVolatileCall(analyzer.functions, part))

export const isUnnest = (analyzer: Analyzer, expression: Expression): boolean =>
  expression.class === 'FUNCTION' && analyzer.functions.unnesting.has(expression.function_name)

/** Prints a resolved expression in a clause that evaluates one row at a time. */
export function printScalar(analyzer: Analyzer, expression: Expression, clause: string): Promise<string> {
  for (const part of expressionsIn(expression)) {
    if (part.class !== 'FUNCTION' && part.class !== 'WINDOW') continue
    if (part.class === 'WINDOW' || isUnnest(analyzer, part) || analyzer.functions.aggregates.has(part.function_name))
      throw new SqlError(
        'invalid',
        `${clause} cannot contain ${part.function_name}(). Compute it in a subquery.`,
        part.query_location
      )
  }
  return analyzer.print(expression)
}
