import { quoteName } from '../../engine/quote.ts'
import { SqlError } from '../../sql-error.ts'
import { kindText, type QueryConfig, type QueryKind } from '../query-config.ts'
import { optionsText, type ParsedOptions, parseOptions } from './options.ts'
import { Scanner } from './scanner.ts'

interface Named {
  readonly name: string
  readonly namePosition: number
}

export interface CreateStatement extends Named, ParsedOptions {
  readonly type: 'create'
  readonly kind: QueryKind
  readonly ifExists: 'fail' | 'replace' | 'keep'
  readonly select: string
  readonly selectPosition: number
}

export interface DropStatement extends Named {
  readonly type: 'drop'
  readonly kind: QueryKind
  readonly mayBeMissing: boolean
}

export interface VerifyStatement extends Named {
  readonly type: 'verify'
  readonly repairs: boolean
  readonly acceptsLoss: boolean
}

export type Statement =
  | VerifyStatement
  | CreateStatement
  | DropStatement
  | { readonly type: 'show-queries' }
  | (Named & { readonly type: 'show-create' | 'replay' | 'discard' })

/** Leaves space for the suffixes of the topics that are named after the query. */
const NAME_LENGTH_MAX = 180

/** Whether the statement manages continuous queries. All other statements are parsed by DuckDB. */
export function isContinuousStatement(text: string): boolean {
  const scanner = new Scanner(text)
  return [
    ['CREATE'],
    ['DROP'],
    ['REPLAY'],
    ['DISCARD'],
    ['VERIFY'],
    ['SHOW', 'QUERIES'],
    ['SHOW', 'CREATE'],
    ['SHOW', 'FLINK']
  ].some((words) => scanner.accept(...words))
}

export function parseStatement(text: string): Statement {
  const scanner = new Scanner(text)
  if (scanner.accept('CREATE')) return parseCreate(scanner, text)
  const statement = parseOther(scanner)
  scanner.accept(';')
  if (scanner.next.kind !== 'end') throw scanner.unexpected('the end of the statement')
  return statement
}

function parseOther(scanner: Scanner): Statement {
  if (scanner.accept('SHOW', 'QUERIES')) return { type: 'show-queries' }
  if (scanner.accept('SHOW', 'CREATE')) return { type: 'show-create', ...parseName(scanner) }
  if (scanner.accept('VERIFY')) {
    const [named, repairs] = [parseName(scanner), scanner.accept('REPAIR')]
    return { type: 'verify', ...named, repairs, acceptsLoss: repairs && scanner.accept('ACCEPT', 'LOSS') }
  }
  if (scanner.accept('REPLAY')) return { type: 'replay', ...parseName(scanner) }
  if (scanner.accept('DISCARD')) {
    scanner.expect('REJECTED')
    return { type: 'discard', ...parseName(scanner) }
  }
  scanner.expect('DROP', 'CREATE, DROP or SHOW')
  const kind = parseKind(scanner)
  return { type: 'drop', kind, mayBeMissing: scanner.accept('IF', 'EXISTS'), ...parseName(scanner) }
}

function parseCreate(scanner: Scanner, text: string): CreateStatement {
  const replaces = scanner.accept('OR', 'REPLACE')
  const kind = parseKind(scanner)
  const { position } = scanner.next
  const keeps = scanner.accept('IF', 'NOT', 'EXISTS')
  if (replaces && keeps) throw new SqlError('syntax', 'Use either OR REPLACE or IF NOT EXISTS, not both.', position)
  const named = parseName(scanner)
  if (scanner.next.value === '(') {
    const message = `The SELECT gives a ${kindText(kind)} its columns, so continue with AS SELECT. To declare the columns of a topic, use CREATE TABLE.`
    throw new SqlError('syntax', message, scanner.next.position)
  }
  const options: ParsedOptions = scanner.accept('WITH') ? parseOptions(scanner) : { options: {}, optionPositions: {} }
  const { accept_loss: accepting } = options.optionPositions
  if (accepting !== undefined && !replaces)
    throw new SqlError('invalid', 'The option accept_loss applies only to CREATE OR REPLACE. Remove it.', accepting)
  scanner.expect('AS', 'AS and a SELECT')
  if (scanner.next.kind === 'end') throw scanner.unexpected('a SELECT')
  const selectPosition = scanner.next.position
  const select = text.slice(selectPosition).trimEnd().replace(/;$/, '').trimEnd()
  const ifExists = replaces ? 'replace' : keeps ? 'keep' : 'fail'
  return { type: 'create', kind, ifExists, ...named, ...options, select, selectPosition }
}

function parseKind(scanner: Scanner): QueryKind {
  if (scanner.accept('STREAM')) return 'stream'
  if (scanner.accept('MATERIALIZED', 'VIEW')) return 'view'
  throw scanner.unexpected('STREAM, MATERIALIZED VIEW or TABLE')
}

function parseName(scanner: Scanner): Named {
  if (scanner.next.kind !== 'word' && scanner.next.kind !== 'name') throw scanner.unexpected('a name')
  const { value: name, position } = scanner.take()
  if (!/^[a-z\d][\w.-]*$/i.test(name) || name.length > NAME_LENGTH_MAX) {
    const rule = `start with a letter or digit, and have at most ${NAME_LENGTH_MAX} letters, digits, ".", "_" and "-"`
    throw new SqlError('invalid', `A query's name is also the name of its topic. It must ${rule}.`, position)
  }
  if (name.endsWith('.rejected'))
    throw new SqlError(
      'invalid',
      'Names that end in .rejected are reserved for the topics of rejected records.',
      position
    )
  return { name, namePosition: position }
}

/** Returns the statement that creates the query. */
export function createText(name: string, query: Pick<QueryConfig, 'kind' | 'options' | 'select'>): string {
  const options = optionsText(query.options)
  const head = `CREATE ${kindText(query.kind).toUpperCase()} ${/^[a-z]\w*$/i.test(name) ? name : quoteName(name)}`
  return `${head}${options && ` WITH ${options}`} AS\n${query.select}`
}
