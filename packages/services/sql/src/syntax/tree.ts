// The syntax trees of DuckDB 2.0, as `json_serialize_sql` writes them. Only the fields that Gregor reads are declared,
// so copy a node with a spread to keep the others. The trees change between versions of DuckDB: never store one.

interface Located {
  /** The index in the parsed text at which the node starts. Undefined for nodes that the parser adds. */
  readonly query_location?: number
}

interface ExpressionOf<Class extends string> extends Located {
  readonly class: Class
  /** Such as `COMPARE_EQUAL`, `CONJUNCTION_AND` or `OPERATOR_IS_NULL`. */
  readonly type: string
  /** Empty if the expression has no alias. */
  readonly alias: string
}

interface QualifiedName {
  readonly path: readonly string[]
}

interface Argument {
  /** Empty unless the argument is passed as `name := value`. */
  readonly name: string
  readonly expression: Expression
}

export interface Order {
  readonly type: 'ORDER_DEFAULT' | 'ASCENDING' | 'DESCENDING'
  readonly null_order: 'ORDER_DEFAULT' | 'NULLS FIRST' | 'NULLS LAST'
  readonly expression: Expression
}

export interface ColumnRef extends ExpressionOf<'COLUMN_REF'> {
  /** `a.b` is either the column `b` of the table `a`, or the field `b` of the column `a`. */
  readonly column_names: readonly string[]
}

interface Constant extends ExpressionOf<'CONSTANT'> {
  /** `kind` is `INTEGER`, `NUMERIC`, `STRING`, `NULL_LITERAL` and so on. */
  readonly literal: { readonly kind: string; readonly text: string }
}

/**
 * A function call. This type also covers operators such as `+` and `||`, aggregates, and `count(*)`, which is named
 * `count_star`.
 */
export interface FunctionCall extends ExpressionOf<'FUNCTION'> {
  readonly function_name: string
  /** In `x.lower()`, this is `x`. */
  readonly schema: string
  readonly qualified_name: QualifiedName
  readonly arguments: readonly Argument[]
  readonly filter: Expression | null
  readonly order_bys: { readonly type: 'ORDER_MODIFIER'; readonly orders: readonly Order[] }
  readonly distinct: boolean
  readonly is_operator: boolean
  readonly export_state: boolean
}

export interface WindowCall extends ExpressionOf<'WINDOW'> {
  readonly function_name: string
  readonly arguments: readonly Argument[]
  readonly partitions: readonly Expression[]
  readonly orders: readonly Order[]
  readonly arg_orders: readonly Order[]
}

interface Comparison extends ExpressionOf<'COMPARISON'> {
  readonly left: Expression
  readonly right: Expression
}

interface Between extends ExpressionOf<'BETWEEN'> {
  readonly input: Expression
  readonly lower: Expression
  readonly upper: Expression
}

export interface Operator extends ExpressionOf<'CONJUNCTION' | 'OPERATOR'> {
  readonly children: readonly Expression[]
}

interface TypeName extends ExpressionOf<'TYPE'> {
  readonly type_name: string
  readonly children: readonly Expression[]
}

interface Cast extends ExpressionOf<'CAST'> {
  readonly child: Expression
  readonly try_cast: boolean
  readonly type_expr: TypeName
}

export interface Case extends ExpressionOf<'CASE'> {
  readonly case_checks: readonly { readonly when_expr: Expression; readonly then_expr: Expression }[]
  readonly else_expr: Expression
}

export interface Star extends ExpressionOf<'STAR'> {
  readonly relation_name: string
  readonly exclude_list: readonly string[]
  readonly qualified_exclude_list: readonly QualifiedColumn[]
  readonly replace_list: readonly { readonly key: string; readonly value: Expression }[]
  readonly rename_list: readonly { readonly key: QualifiedColumn; readonly value: string }[]
  /** True for `COLUMNS(…)`. */
  readonly columns: boolean
  readonly expr: Expression | null
}

export interface QualifiedColumn {
  readonly table: string
  readonly column: string
}

/** `lambda x: x + 1`. The JSON operator `->` is parsed as a lambda too, with `SINGLE_ARROW`. */
interface Lambda extends ExpressionOf<'LAMBDA'> {
  readonly lhs: Expression
  readonly expr: Expression
  readonly syntax_type: 'LAMBDA_KEYWORD' | 'SINGLE_ARROW'
}

interface SubqueryExpression extends ExpressionOf<'SUBQUERY'> {
  readonly subquery: { readonly node: Query }
}

export type Expression =
  | ColumnRef
  | Constant
  | FunctionCall
  | WindowCall
  | Comparison
  | Between
  | Operator
  | TypeName
  | Cast
  | Case
  | Star
  | Lambda
  | SubqueryExpression
  | ExpressionOf<'COLLATE' | 'PARAMETER' | 'POSITIONAL_REFERENCE' | 'DEFAULT'>

interface TableRefOf<Type extends string> extends Located {
  readonly type: Type
  readonly alias: string
  readonly sample: object | null
}

export interface BaseTable extends TableRefOf<'BASE_TABLE'> {
  readonly table_name: string
  /** `a.b` without quotes has the path `['a', 'b']`. */
  readonly qualified_name: QualifiedName
  readonly column_name_alias: readonly string[]
  readonly at_clause: object | null
}

export interface TableFunction extends TableRefOf<'TABLE_FUNCTION'> {
  readonly function: FunctionCall
  readonly column_name_alias: readonly string[]
  readonly with_ordinality: 'WITH_ORDINALITY' | 'WITHOUT_ORDINALITY'
}

export interface SubqueryRef extends TableRefOf<'SUBQUERY'> {
  readonly subquery: { readonly node: Query }
  readonly column_name_alias: readonly string[]
}

export interface Join extends TableRefOf<'JOIN'> {
  readonly left: TableRef
  readonly right: TableRef
  readonly condition: Expression | null
  /** `INNER`, `LEFT`, `RIGHT`, `FULL`, `SEMI` or `ANTI`. */
  readonly join_type: string
  /** `REGULAR`, `CROSS` (also a comma), `ASOF`, `NATURAL`, `POSITIONAL` and so on. */
  readonly ref_type: string
  readonly using_columns: readonly string[]
}

export type TableRef =
  | BaseTable
  | TableFunction
  | SubqueryRef
  | Join
  | TableRefOf<'EMPTY' | 'EXPRESSION_LIST' | 'PIVOT' | 'SHOW_REF'>

type Modifier =
  | { readonly type: 'DISTINCT_MODIFIER'; readonly distinct_on_targets: readonly Expression[] }
  | { readonly type: 'ORDER_MODIFIER'; readonly orders: readonly Order[] }
  | { readonly type: 'LIMIT_MODIFIER'; readonly limit: Expression | null; readonly offset: Expression | null }

export interface CommonTable {
  readonly key: string
  readonly value: { readonly aliases: readonly string[]; readonly query_node: Query }
}

interface QueryOf<Type extends string> {
  readonly type: Type
  readonly modifiers: readonly Modifier[]
  readonly cte_map: { readonly map: readonly CommonTable[] }
}

export interface Select extends QueryOf<'SELECT_NODE'> {
  readonly select_list: readonly Expression[]
  readonly from_table: TableRef
  readonly where_clause: Expression | null
  readonly group_expressions: readonly Expression[]
  readonly group_sets: readonly (readonly number[])[]
  /** `FORCE_AGGREGATES` means GROUP BY ALL. */
  readonly aggregate_handling: 'STANDARD_HANDLING' | 'FORCE_AGGREGATES'
  readonly having: Expression | null
  readonly qualify: Expression | null
  readonly sample: object | null
}

export interface SetOperation extends QueryOf<'SET_OPERATION_NODE'> {
  readonly setop_type: 'UNION' | 'UNION_BY_NAME' | 'EXCEPT' | 'INTERSECT'
  readonly setop_all: boolean
  readonly children: readonly Query[]
}

interface RecursiveQuery extends QueryOf<'RECURSIVE_CTE_NODE'> {
  readonly cte_name: string
}

export type Query = Select | SetOperation | RecursiveQuery
