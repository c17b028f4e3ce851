import { nearestName } from '@gregor/config'
import type { ChildContext } from '@gregor/runtime/child'
import type { Done } from '../../continuous/statements/create.ts'
import { Scanner } from '../../continuous/statements/scanner.ts'
import { asTyped } from '../../engine/quote.ts'
import { parseType } from '../../engine/types.ts'
import { SqlError } from '../../sql-error.ts'
import { ask, asking } from '../calls.ts'
import { snapshotTopic } from '../describe.ts'
import { latestOf } from '../latest.ts'
import { type Declaration, declarationText, parseDeclaration } from './declaration.ts'

export interface DeclarationCalls {
  /** Stores the text of a declaration, or removes the declaration. Returns warnings about the topic's readers. */
  'sql.declare': (input: { readonly topic: string; readonly text: string | null }) => string[]
}

const askBroker = asking<DeclarationCalls>()

export function isTableStatement(text: string): boolean {
  const starts = [['CREATE'], ['CREATE', 'OR', 'REPLACE'], ['DROP'], ['SHOW', 'CREATE']]
  return starts.some((words) => new Scanner(text).accept(...words, 'TABLE'))
}

/** Runs `CREATE TABLE`, `DROP TABLE` or `SHOW CREATE TABLE`. The last returns the text of a statement. */
export async function runTableStatement(context: ChildContext, text: string): Promise<Done | string> {
  const scanner = new Scanner(text)
  if (scanner.accept('DROP', 'TABLE')) return dropTable(context, scanner)
  if (!scanner.accept('SHOW', 'CREATE', 'TABLE')) return createTable(context, scanner)
  const topic = parseTopic(scanner)
  parseEnd(scanner)
  await ask(context, 'sql.topic', { topic })
  const statement = await createTableText(context, topic)
  if (statement !== undefined) return statement
  throw new SqlError('not-found', `Topic ${topic} is not declared. DESCRIBE ${asTyped(topic)} lists its columns.`)
}

/** Returns undefined if the topic has no declaration that the caller may see. */
export async function createTableText(context: ChildContext, topic: string): Promise<string | undefined> {
  const declaration = await ask(context, 'sql.declaration', { topic })
  return declaration === null ? undefined : `CREATE TABLE ${asTyped(topic)} ${declaration}`
}

async function createTable(context: ChildContext, scanner: Scanner): Promise<Done> {
  scanner.expect('CREATE')
  const replaces = scanner.accept('OR', 'REPLACE')
  scanner.expect('TABLE')
  const { position } = scanner.next
  const keeps = scanner.accept('IF', 'NOT', 'EXISTS')
  if (replaces && keeps) throw new SqlError('syntax', 'Use either OR REPLACE or IF NOT EXISTS, not both.', position)
  const topic = parseTopic(scanner)
  if (/^(?:AS|WITH)$/i.test(scanner.next.value)) {
    const message = `CREATE TABLE needs a list of the topic's columns. To keep the result of a SELECT, use CREATE MATERIALIZED VIEW or CREATE STREAM.`
    throw new SqlError('syntax', message, scanner.next.position)
  }
  const declaration = parseDeclaration(scanner)
  parseEnd(scanner)
  await ask(context, 'sql.topic', { topic }).catch((error: unknown) => {
    if (!(error instanceof SqlError && error.kind === 'not-found')) throw error
    throw new SqlError(error.kind, `${error.message} To create it, run: gregor topics create ${topic}`, position)
  })
  const { declared } = await ask(context, 'sql.schemas', { topic })
  const earlier = await ask(context, 'sql.declaration', { topic })
  if (declared !== undefined)
    throw new SqlError(
      'invalid',
      `The continuous query ${topic} writes this topic, and gives it its columns.`,
      position
    )
  if (earlier !== null && keeps) return { message: `The table ${topic} is already declared, and was not changed.` }
  if (earlier !== null && !replaces)
    throw new SqlError(
      'invalid',
      `The table ${topic} is already declared. To change it, use CREATE OR REPLACE.`,
      position
    )
  const unseen = await unseenColumns(context, topic, declaration)
  const warnings = await askBroker(context, 'sql.declare', { topic, text: declarationText(declaration) })
  return { message: `Declared the table ${topic}.`, warnings: [...unseen, ...warnings] }
}

async function dropTable(context: ChildContext, scanner: Scanner): Promise<Done> {
  const mayBeMissing = scanner.accept('IF', 'EXISTS')
  const { position } = scanner.next
  const topic = parseTopic(scanner)
  parseEnd(scanner)
  await ask(context, 'sql.topic', { topic }).catch((error: unknown) => {
    if (!(error instanceof SqlError && error.kind === 'not-found')) throw error
  })
  if ((await ask(context, 'sql.declaration', { topic })) === null) {
    if (mayBeMissing) return { message: `There is no declared table ${topic}, so nothing was dropped.` }
    const { declared } = await ask(context, 'sql.schemas', { topic })
    const advice = declared
      ? 'DROP STREAM or DROP MATERIALIZED VIEW drops a continuous query'
      : '`gregor topics delete` deletes a topic'
    throw new SqlError('not-found', `There is no declared table ${topic}. ${advice}.`, position)
  }
  const warnings = await askBroker(context, 'sql.declare', { topic, text: null })
  return { message: `Dropped the declaration of ${topic}. The topic and its records are kept.`, warnings }
}

/** A column whose name is misspelled would only be NULL. */
async function unseenColumns(
  context: ChildContext,
  topic: string,
  { columns, envelope }: Declaration
): Promise<string[]> {
  const { table } = await snapshotTopic(context, topic, { ignoresDeclaration: true })
  const row = envelope ? latestOf(table) : table
  if (row.wholeValue !== undefined) return []
  const payload = row.schemas === 'connect' && !row.envelope ? parseType(row.columns[1]!.type) : undefined
  const seen = [...row.columns, ...(payload?.kind === 'struct' ? payload.members : [])].map(({ name }) => name)
  return columns
    .filter(({ name }) => !seen.some((other) => other.toLowerCase() === name.toLowerCase()))
    .map(({ name }) => {
      const nearest = nearestName(name, seen)
      const hint = nearest === undefined ? '' : ` Did you mean ${asTyped(nearest)}?`
      return `The recent records of ${topic} have no field ${asTyped(name)}, so that column is NULL in them.${hint}`
    })
}

function parseTopic(scanner: Scanner): string {
  if (scanner.next.kind !== 'word' && scanner.next.kind !== 'name') throw scanner.unexpected('the name of a topic')
  return scanner.take().value
}

function parseEnd(scanner: Scanner): void {
  scanner.accept(';')
  if (scanner.next.kind !== 'end') throw scanner.unexpected('the end of the statement')
}
