import type { Report, Session } from '@gregor/admin'
import { table } from '@gregor/admin/format/table'
import { deletedPath, undeletePath } from '@gregor/admin/recovery'
import { time } from '@gregor/base/format'
import { KafkaError } from '@gregor/client'
import type { DeletedTopic, RecoveredTopic } from '@gregor/tier'
import { askBroker, queryOf, type RecoveryFlags } from './ask-broker.ts'
import { missingOffsets, missingTail, missingText, partitionsTable, remarkLines } from './recovered-text.ts'

/** `gregor topics undelete [TOPIC]` */
export async function undelete(session: Session, name: string | undefined, flags: RecoveryFlags): Promise<Report> {
  if (name === undefined) return listDeleted(session, flags)
  const query = queryOf(flags, [name])
  const topic = await askBroker<RecoveredTopic>(session, flags, { method: 'POST', path: undeletePath, query })
  if (topic.outcome === 'failed') throw new KafkaError(`topic ${topic.name} stays deleted. ${topic.remarks.join(' ')}`)
  const missing = [missingTail, missingOffsets]
  const head = flags.dryRun ? `Topic ${topic.name} can come back. Nothing was changed.` : `Topic ${topic.name} is back.`
  const parts = [head, partitionsTable([topic]), remarkLines(topic).join('\n'), missingText(missing)]
  return {
    json: { ...topic, dryRun: flags.dryRun === true, missing },
    text: parts.filter((part) => part !== '').join('\n\n')
  }
}

async function listDeleted(session: Session, flags: RecoveryFlags): Promise<Report> {
  const question = { method: 'GET', path: deletedPath, query: new URLSearchParams() } as const
  const json = await askBroker<{ topics: DeletedTopic[] }>(session, flags, question)
  if (json.topics.length === 0) return { json, text: 'No deleted topic can come back.' }
  const rows = json.topics.map((one) => [one.name, one.topicId, one.partitions, time(one.deletedMs), time(one.untilMs)])
  return { json, text: table(['topic', 'id', 'partitions', 'deleted', 'can come back until'], rows) }
}
