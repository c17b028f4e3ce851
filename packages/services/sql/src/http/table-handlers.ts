import { err, ok } from '@gregor/base'
import { nearestName, SQL_TABLE_KEY } from '@gregor/config'
import { type Caller, HttpError, type HttpNode, permissions, topicConfigOf } from '@gregor/http'
import { readRulesOf, registryOf, type ResolvedSchema } from '@gregor/registry'
import { staleNotesOf, writerOf } from './continuous/stored-queries.ts'
import { sqlErrorOf } from './failures.ts'
import { type HandlersOf, type OutcomeHandlers, withOutcomes } from './outcomes.ts'
import { asTyped } from '../engine/quote.ts'
import { SqlError } from '../sql-error.ts'
import type { TableCalls, TopicFacts } from '../tables/calls.ts'

/** Returns the broker-side handlers for `TableCalls`. */
export const tableHandlers = (node: HttpNode, caller: Caller): OutcomeHandlers =>
  withOutcomes(handlersFor(node, caller))

function handlersFor(node: HttpNode, caller: Caller): HandlersOf<TableCalls> {
  const readableTopics = (): string[] =>
    Array.from(node.metadata.image.topics.values(), ({ name }) => name).filter(
      (name) => !name.startsWith('__') && caller.may(permissions.topic.read, name)
    )
  return {
    'sql.topics': async () =>
      readableTopics()
        .sort()
        .map((name) => ({ name, ...factsOf(node, name)! })),
    async 'sql.topic'({ topic }) {
      const facts = factsOf(node, topic)
      if (facts !== undefined && caller.may(permissions.topic.read, topic)) return facts
      const names = readableTopics()
      const nearest = names.find((name) => name.toLowerCase() === topic.toLowerCase()) ?? nearestName(topic, names)
      const hint = nearest === undefined ? 'SHOW TABLES lists the topics.' : `Did you mean ${asTyped(nearest)}?`
      try {
        // This check also applies to missing topics, so that a caller cannot find out which topics exist.
        caller.require(permissions.topic.read, topic)
      } catch (error) {
        throw new SqlError('forbidden', `${sqlErrorOf(error).message}${nearest === undefined ? '' : ` ${hint}`}`)
      }
      throw new SqlError('not-found', `Topic ${topic} does not exist. ${hint}`)
    },
    async 'sql.schemas'({ topic }) {
      const writer = caller.may(permissions.topic.read, topic) ? await writerOf(node, topic) : undefined
      const [value, key] = await Promise.all(
        ['value', 'key'].map((field) => newestSchema(node, caller, `${topic}-${field}`))
      )
      return {
        value: value?.source ?? null,
        versions: value
          ? registryOf(node)
              .store.reader.state.versionsOf(value.subject)
              .flatMap(({ id, guid }) => [id, guid])
          : [],
        key: key?.source ?? null,
        // An Avro schema has names and types of its own.
        declared: writer?.output.isAvro ? undefined : writer?.output.columns,
        build: writer?.build
      }
    },
    'sql.staleNotes': async ({ topic }) =>
      caller.may(permissions.topic.read, topic) ? staleNotesOf(node, caller, topic) : [],
    async 'sql.declaration'({ topic }) {
      const isReadable = caller.may(permissions.topic.read, topic) && factsOf(node, topic) !== undefined
      return (isReadable && topicConfigOf(node, topic)[SQL_TABLE_KEY]) || null
    },
    async 'sql.schema'({ tag, subject }) {
      try {
        const schema = await registryOf(node).schemaOf(caller, tag, subject)
        if (schema === undefined) return err(`schema ${'id' in tag ? tag.id : tag.guid} is not in the registry`)
        if (!readRulesOf(schema).transformPayload) return ok(schema.source)
        return err(`it was encrypted or transformed by a rule of schema ${schema.id}`)
      } catch (error) {
        if (error instanceof HttpError && error.status < 500) return err(error.message)
        throw error
      }
    }
  }
}

/** The configs are read from the metadata, because permission to read a topic does not include DescribeConfigs. */
function factsOf(node: HttpNode, name: string): TopicFacts | undefined {
  const topic = node.metadata.image.topicByName(name)
  if (topic === undefined) return undefined
  const values = topicConfigOf(node, name)
  return {
    partitions: topic.partitions.length,
    isCompacted: values['cleanup.policy'].includes('compact')
  }
}

async function newestSchema(node: HttpNode, caller: Caller, subject: string): Promise<ResolvedSchema | undefined> {
  try {
    return await registryOf(node).version(caller, subject, 'latest')
  } catch (error) {
    if (error instanceof HttpError && error.status === 404) return undefined
    throw error
  }
}
