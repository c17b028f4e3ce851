import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { askBroker } from '../calls.ts'
import { currentFormat, kindText, type QueryConfig } from '../query-config.ts'
import { decide, type Draft } from './decide.ts'
import { createTopics } from './output-topics.ts'
import type { CreateStatement } from './parse.ts'
import { valueSchemaOf } from './value-schema.ts'

export interface Done {
  readonly message: string
  readonly warnings?: readonly string[]
}

/** Creates or replaces a query. It returns after the job is stored. */
export async function createQuery(
  context: ChildContext,
  database: AppendableDatabase,
  statement: CreateStatement
): Promise<Done> {
  const decision = await decide(context, database, statement)
  if (decision.action === 'nothing') return { message: decision.message }
  const { name, kind } = statement
  const subject = `the ${kindText(kind)} ${name}`
  const { warnings } = decision
  const config = await prepared(context, statement, decision)
  if (decision.action === 'create') {
    await askBroker(context, 'sql.create', { name, config })
    return { message: `Created ${subject}.`, warnings }
  }
  const { previous, keepsState } = decision
  await askBroker(context, 'sql.replace', { previous, config, keepState: keepsState })
  if (keepsState) return { message: `Replaced ${subject}. It continues where it was.`, warnings }
  const effect =
    kind === 'view'
      ? 'Its rows are deleted and computed again'
      : 'Its results are computed again, and appended to the topic after the earlier results'
  return { message: `Replaced ${subject}. ${effect}.`, warnings }
}

/** Creates what the query needs before its job is stored: the feature level, the schema and the topics. */
async function prepared(
  context: ChildContext,
  statement: CreateStatement,
  { config, plan }: Draft
): Promise<QueryConfig> {
  const { name, options } = statement
  await askBroker(context, 'sql.raiseLevel', { level: currentFormat.level })
  const { columns, key } = plan.output
  const schema = options.format === 'json_schema' && {
    schemaId: await askBroker(context, 'sql.registerSchema', {
      subject: `${name}-value`,
      schema: valueSchemaOf(name, columns)
    })
  }
  return { ...config, output: { ...(await createTopics(context, statement, plan)), columns, key, ...schema } }
}
