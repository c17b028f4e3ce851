import { applyConfigs } from '@gregor/admin/configs'
import { SQL_TABLE_KEY } from '@gregor/config'
import { type Caller, type HttpNode, permissions } from '@gregor/http'
import { jobsOf } from '@gregor/jobs'
import { currentFormat } from '../continuous/query-config.ts'
import { SqlError } from '../sql-error.ts'
import { conflictOf } from '../tables/declared/conflicts.ts'
import { storedDeclaration } from '../tables/declared/declaration.ts'
import type { DeclarationCalls } from '../tables/declared/statements.ts'
import { queryStatuses } from './continuous/stored-queries.ts'
import { type HandlersOf, type OutcomeHandlers, withOutcomes } from './outcomes.ts'

/** The longest value of a config. */
const TEXT_BYTES_MAX = 32_767

/** Returns the broker-side handlers for `DeclarationCalls`. */
export function declarationHandlers(node: HttpNode, caller: Caller): OutcomeHandlers {
  return withOutcomes({
    async 'sql.declare'({ topic, text }) {
      caller.require(permissions.topic.alterConfigs, topic)
      if (Buffer.byteLength(text ?? '') > TEXT_BYTES_MAX)
        throw new SqlError(
          'limit',
          'A declaration can have at most 32 KiB. Declare only the columns that queries need.'
        )
      const warnings = await checkReaders(node, caller, topic, text)
      if (text !== null) await jobsOf(node).raiseLevel(currentFormat.level, 'CREATE TABLE')
      const change = text === null ? { set: {}, unset: [SQL_TABLE_KEY] } : { set: { [SQL_TABLE_KEY]: text }, unset: [] }
      const session = caller.openSession({ clientId: 'gregor-sql' })
      await applyConfigs(session, { kind: 'topic', name: topic }, change).finally(() => session.close())
      return warnings
    }
  } satisfies HandlersOf<DeclarationCalls>)
}

/** Throws if the declaration would take a column from a running query. Names only the queries that the caller may see. */
async function checkReaders(node: HttpNode, caller: Caller, topic: string, text: string | null): Promise<string[]> {
  const declaration = text === null ? undefined : storedDeclaration(topic, text)
  const visible = new Set((await jobsOf(node).definitions(caller)).map(({ name }) => name))
  return (await queryStatuses(node, node.self)).flatMap(({ name, state, config }) => {
    const table = config.tables.find((one) => one.topic === topic)
    if (table === undefined) return []
    const conflict = declaration && conflictOf(declaration, table, config.select)
    const isVisible = visible.has(name)
    const query = isVisible ? `the continuous query ${name}` : 'a continuous query of another user'
    const reason = isVisible ? `: ${conflict}` : ''
    if (conflict === undefined)
      return isVisible ? `The continuous query ${name} keeps its present columns until it is replaced.` : []
    if (['paused', 'stopped', 'failed'].includes(state))
      return `The declaration conflicts with ${query}${reason}. That query cannot run until it is replaced.`
    const remedy = 'Pause that query with `gregor jobs pause`, declare the table, and then replace the query.'
    throw new SqlError('invalid', `The declaration conflicts with ${query}${reason}. ${remedy}`)
  })
}
