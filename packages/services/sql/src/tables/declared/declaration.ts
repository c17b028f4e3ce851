import { Scanner } from '../../continuous/statements/scanner.ts'
import type { Column } from '../../engine/database.ts'
import { asTyped, quoteText } from '../../engine/quote.ts'
import { typeText } from '../../engine/types.ts'
import { SqlError } from '../../sql-error.ts'
import { keyTypes, metadataColumns, type TableDefinition } from '../table.ts'
import { parseMembers, scalarNamed } from './types.ts'

/** What `CREATE TABLE` says about a topic. The topic's config `gregor.sql.table` has it as text. */
export interface Declaration extends Pick<TableDefinition, 'columns' | 'keyType' | 'eventTime'> {
  readonly envelope?: 'debezium'
}

interface OptionSyntax {
  readonly field: Exclude<keyof Declaration, 'columns'>
  readonly expected: string
  readonly parse: (text: string, columns: readonly Column[]) => string | undefined
}

const syntaxes: Readonly<Record<string, OptionSyntax>> = {
  key_type: {
    field: 'keyType',
    expected: `one of ${keyTypes.map(quoteText).join(', ')}`,
    parse: (text) => [text.toUpperCase(), scalarNamed(text)].find((name) => keyTypes.some((type) => type === name))
  },
  event_time: {
    field: 'eventTime',
    expected: 'the name of a column with the type TIMESTAMP',
    parse: (text, columns) =>
      columns.find(({ name, type }) => name.toLowerCase() === text.toLowerCase() && type === 'TIMESTAMP')?.name
  },
  envelope: {
    field: 'envelope',
    expected: "'debezium'",
    parse: (text) => (text.toLowerCase() === 'debezium' ? 'debezium' : undefined)
  }
}

/** Parses `(name type, …) [WITH (option = 'value', …)]`. */
export function parseDeclaration(scanner: Scanner): Declaration {
  scanner.expect('(', '"(" and a list of columns')
  const members = parseMembers(
    scanner,
    ')',
    metadataColumns.map(({ name }) => name)
  )
  const columns = members.map(({ name, type }) => ({ name, type: typeText(type) }))
  if (!scanner.accept('WITH')) return { columns }
  const options: Record<string, string> = {}
  scanner.expect('(', '"(" and a list of options')
  do {
    if (scanner.next.kind !== 'word' && scanner.next.kind !== 'string')
      throw scanner.unexpected('the name of an option')
    const { value: typed, position } = scanner.take()
    const name = typed.toLowerCase()
    if (!Object.hasOwn(syntaxes, name)) {
      const message = `A table has no option ${typed}. The options are ${Object.keys(syntaxes).join(', ')}. The table reads the topic of the same name, and recognizes the format of each record.`
      throw new SqlError('invalid', message, position)
    }
    const { field, expected, parse } = syntaxes[name]!
    if (field in options) throw new SqlError('invalid', `The option ${name} is set twice.`, position)
    scanner.expect('=', '"="')
    const token = scanner.take()
    const value = parse(token.value, columns)
    if (value === undefined) throw new SqlError('invalid', `The option ${name} must be ${expected}.`, token.position)
    options[field] = value
  } while (scanner.accept(','))
  scanner.expect(')', '"," or ")"')
  return { columns, ...options }
}

/** The inverse of `parseDeclaration`. */
export function declarationText(declaration: Declaration): string {
  const columns = declaration.columns.map(({ name, type }) => `${asTyped(name)} ${type}`)
  const options = Object.entries(syntaxes).flatMap(([name, { field }]) => {
    const value = declaration[field]
    return value === undefined ? [] : `${name} = ${quoteText(value)}`
  })
  return `(${columns.join(', ')})${options.length > 0 ? ` WITH (${options.join(', ')})` : ''}`
}

/** Anyone who may change the topic's configs can store any text, so it is checked like a statement. */
export function storedDeclaration(topic: string, text: string): Declaration {
  try {
    const scanner = new Scanner(text)
    const declaration = parseDeclaration(scanner)
    if (scanner.next.kind !== 'end') throw scanner.unexpected('the end of the declaration')
    return declaration
  } catch (error) {
    if (!(error instanceof SqlError)) throw error
    const remedy = 'Correct it with CREATE OR REPLACE TABLE, or remove it with DROP TABLE.'
    throw new SqlError(
      'invalid',
      `The config gregor.sql.table of topic ${topic} is not valid. ${error.message} ${remedy}`
    )
  }
}
