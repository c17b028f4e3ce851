import { quoteText } from '../engine/quote.ts'
import { type Family, familyOf, flinkType } from './dialect.ts'

export interface Operand {
  readonly sql: string
  /** The DuckDB type. */
  readonly type: string
  /** The text of a literal. For an interval, its milliseconds. */
  readonly constant?: string
}

/**
 * A RegExp parameter matches only a literal. `…` at the end of a list means that the preceding parameter may be
 * repeated.
 */
type Parameter = Family | 'list' | 'number' | 'any' | RegExp | '…'

export interface Translation {
  readonly names: readonly string[]
  readonly parameters: readonly Parameter[]
  /** `$1` stands for the first operand, `$*` for all of them, and `$T` for the Flink type of the result. */
  readonly flink: string | ((operands: readonly Operand[]) => string)
  readonly isAggregate: boolean
}

const scalar = (names: string, parameters: readonly Parameter[], flink: Translation['flink']): Translation => ({
  names: names.split(' '),
  parameters,
  flink,
  isAggregate: false
})

/** `$D` stands for DISTINCT and `$F` for the FILTER clause, if the call has them. */
const aggregate = (...row: Parameters<typeof scalar>): Translation => ({ ...scalar(...row), isAggregate: true })

const timeUnits = ['year', 'quarter', 'month', 'day', 'hour', 'minute', 'second']
const unit = new RegExp(`^(?:${timeUnits.join('|')})$`, 'i')
const positive = /^[1-9]\d*$/
/** Flink treats a backslash in a LIKE pattern as an escape character, and DuckDB does not. */
const likePattern = /^[^\\]*$/
/** These constructs differ between RE2 and Java: POSIX classes, named groups, Unicode classes and intersections. */
const regex = /^(?!.*(?:\[:|\(\?P|\\[pPC]|&&))/s

const dateFields: Readonly<Record<string, string>> = { Y: 'yyyy', m: 'MM', d: 'dd', H: 'HH', M: 'mm', S: 'ss' }

function dateFormat([time, format]: readonly Operand[]): string {
  const pattern = format!.constant!.replaceAll(/%(.)|T/g, (_, field?: string) => (field ? dateFields[field]! : "'T'"))
  return `DATE_FORMAT(${time!.sql}, ${quoteText(pattern)})`
}

/**
 * The functions and operators that have the same results in DuckDB and in Flink. The first row that matches is used.
 * test/sql/flink-functions.test.ts runs each row in both engines.
 */
export const translations: readonly Translation[] = [
  scalar('+', ['number', 'number'], '($1 + $2)'),
  scalar('-', ['number', 'number'], '($1 - $2)'),
  scalar('-', ['number'], '(- $1)'),
  scalar('*', ['number', 'number'], '($1 * $2)'),
  scalar('/', ['number', 'number'], '(CAST($1 AS $T) / CAST($2 AS $T))'),
  // Gregor rejects a record that causes a division by zero. In Flink, the error would stop the job, so the translation
  // returns NULL instead.
  scalar('//', ['integer', 'integer'], '($1 / NULLIF($2, 0))'),
  scalar('% mod', ['integer', 'integer'], 'CAST(MOD($1, NULLIF($2, 0)) AS $T)'),
  scalar('abs', ['number'], 'ABS($1)'),
  scalar('floor', ['number'], 'CAST(FLOOR($1) AS $T)'),
  scalar('ceil ceiling', ['number'], 'CAST(CEIL($1) AS $T)'),
  scalar('round', ['number'], 'CAST(ROUND($1, 0) AS $T)'),
  scalar('round', ['number', /^\d$/], 'CAST(ROUND($1, $2) AS $T)'),
  scalar('sqrt', ['number'], 'SQRT($1)'),
  scalar('pow power ** ^', ['number', 'number'], 'POWER(CAST($1 AS DOUBLE), CAST($2 AS DOUBLE))'),
  // In Flink, GREATEST and LEAST return NULL if any operand is NULL.
  scalar('greatest', ['any', 'any'], 'COALESCE(GREATEST($1, $2), $1, $2)'),
  scalar('least', ['any', 'any'], 'COALESCE(LEAST($1, $2), $1, $2)'),
  scalar('coalesce ifnull', ['any', '…'], 'COALESCE($*)'),
  scalar('nullif', ['any', 'any'], 'NULLIF($1, $2)'),
  scalar('if', ['boolean', 'any', 'any'], 'CASE WHEN $1 THEN $2 ELSE $3 END'),

  scalar('||', ['text', 'text'], '($1 || $2)'),
  scalar('concat', ['text', '…'], "CONCAT_WS('', $*)"),
  scalar('lower lcase', ['text'], 'LOWER($1)'),
  scalar('length len', ['text'], 'CAST(CHAR_LENGTH($1) AS BIGINT)'),
  // Java turns ß into SS.
  scalar('upper ucase', ['text'], "UPPER(REPLACE($1, 'ß', 'ẞ'))"),
  scalar('trim', ['text'], 'TRIM($1)'),
  scalar('replace', ['text', /./s, 'text'], 'REPLACE($1, $2, $3)'),
  scalar('substring substr', ['text', positive], 'SUBSTRING($1, $2)'),
  scalar('substring substr', ['text', positive, positive], 'SUBSTRING($1, $2, $3)'),
  scalar('left', ['text', positive], 'SUBSTRING($1, 1, $2)'),
  scalar('contains', ['text', 'text'], '(POSITION($2 IN $1) > 0)'),
  scalar('starts_with prefix', ['text', 'text'], 'STARTSWITH($1, $2)'),
  scalar('ends_with suffix', ['text', 'text'], 'ENDSWITH($1, $2)'),
  scalar('~~', ['text', likePattern], '($1 LIKE $2)'),
  scalar('!~~', ['text', likePattern], '($1 NOT LIKE $2)'),
  scalar('~~*', ['text', likePattern], '(LOWER($1) LIKE LOWER($2))'),
  scalar('split_part', ['text', /./s, positive], "CASE WHEN $1 IS NOT NULL THEN COALESCE(SPLIT($1, $2)[$3], '') END"),
  scalar('regexp_matches', ['text', regex], 'REGEXP($1, $2)'),
  scalar(
    'regexp_extract',
    ['text', regex, /^\d$/],
    "CASE WHEN $1 IS NOT NULL THEN COALESCE(REGEXP_EXTRACT($1, $2, $3), '') END"
  ),

  scalar('+', ['timestamp', 'interval'], '($1 + $2)'),
  scalar('-', ['timestamp', 'interval'], '($1 - $2)'),
  ...timeUnits.map((name) => scalar(name, ['timestamp'], `EXTRACT(${name.toUpperCase()} FROM $1)`)),
  scalar('date_part', [unit, 'timestamp'], ([part]) => `EXTRACT(${part!.constant!.toUpperCase()} FROM $2)`),
  scalar('date_trunc', [unit, 'timestamp'], ([part]) => `FLOOR($2 TO ${part!.constant!.toUpperCase()})`),
  scalar('strftime', ['timestamp', /^(?:%[YmdHMS]|[-:/. T])+$/], dateFormat),
  scalar('epoch_ms make_timestamp_ms', ['integer'], 'CAST(TO_TIMESTAMP_LTZ($1, 3) AS TIMESTAMP(3))'),

  scalar('length len', ['list'], 'CAST(CARDINALITY($1) AS BIGINT)'),
  scalar('list_extract', ['list', positive], '$1[$2]'),

  aggregate('count_star', [], 'COUNT(*)$F'),
  aggregate('count', ['any'], 'COUNT($D$1)$F'),
  aggregate('min', ['any'], 'MIN($1)$F'),
  aggregate('max', ['any'], 'MAX($1)$F'),
  // Flink computes SUM and AVG in the operand's type, so a sum would overflow and an average would lose its fraction.
  aggregate('sum', ['number'], 'SUM($DCAST($1 AS $T))$F'),
  aggregate('avg mean', ['number'], 'AVG($DCAST($1 AS DOUBLE))$F')
]

const numbers = new Set(['integer', 'decimal', 'float'])

function accepts(parameter: Parameter | undefined, { type, constant }: Operand): boolean {
  if (parameter instanceof RegExp) return constant !== undefined && parameter.test(constant)
  const family = familyOf(type)
  return parameter === 'any' || parameter === family || (parameter === 'number' && numbers.has(family))
}

export function findTranslation(name: string, operands: readonly Operand[]): Translation | undefined {
  return translations.find(({ names, parameters }) => {
    if (!names.includes(name)) return false
    if (parameters[1] === '…') return operands.every((operand) => accepts(parameters[0], operand))
    return operands.length === parameters.length && operands.every((operand, at) => accepts(parameters[at], operand))
  })
}

export interface Call {
  readonly operands: readonly Operand[]
  readonly resultType: string
  readonly isDistinct: boolean
  readonly filter: string | undefined
}

export function callText({ flink }: Translation, { operands, resultType, isDistinct, filter }: Call): string {
  const template = typeof flink === 'string' ? flink : flink(operands)
  return template.replaceAll(/\$([\d*TDF])/g, (_, mark: string) => {
    if (mark === '*') return operands.map(({ sql }) => sql).join(', ')
    if (mark === 'T') return flinkType(resultType)
    if (mark === 'D') return isDistinct ? 'DISTINCT ' : ''
    if (mark === 'F') return filter === undefined ? '' : ` FILTER (WHERE ${filter})`
    return operands[Number(mark) - 1]!.sql
  })
}

/** The casts that have the same results in both engines, keyed by the source and target type families. */
export const casts: Readonly<Record<string, string>> = {
  'integer integer': 'CAST($1 AS $T)',
  'integer decimal': 'CAST($1 AS $T)',
  'integer float': 'CAST($1 AS $T)',
  'integer text': 'CAST($1 AS STRING)',
  // Flink truncates. DuckDB rounds decimals away from zero, and floating-point numbers to the nearest even integer on a
  // tie.
  'decimal integer': 'CAST(ROUND($1, 0) AS $T)',
  'float integer': 'CAST(CASE WHEN $1 - FLOOR($1) = 0.5 THEN 2 * ROUND($1 / 2, 0) ELSE ROUND($1, 0) END AS $T)',
  'decimal decimal': 'CAST($1 AS $T)',
  'decimal float': 'CAST($1 AS $T)',
  'float float': 'CAST($1 AS $T)',
  'boolean integer': 'CAST($1 AS $T)',
  'text integer': 'TRY_CAST(ROUND(TRY_CAST($1 AS DECIMAL(38, 9)), 0) AS $T)',
  'text float': 'TRY_CAST($1 AS $T)',
  'timestamp timestamp': '$1',
  'timestamp date': 'CAST($1 AS DATE)',
  'date text': 'CAST($1 AS STRING)',
  'date timestamp': 'CAST($1 AS $T)'
}

export function castText({ sql, type }: Operand, target: string): string | undefined {
  if (type === target) return sql
  const template = familyOf(type) === 'null' ? 'CAST(NULL AS $T)' : casts[`${familyOf(type)} ${familyOf(target)}`]
  return template?.replaceAll(/\$[1T]/g, (mark) => (mark === '$1' ? sql : flinkType(target)))
}
