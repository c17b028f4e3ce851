import type { InputOf, Session } from '@gregor/admin'
import { listDeletedTopics, undeleteTopic } from '@gregor/admin/recovery'
import { time } from '@gregor/base/format'
import { missingOffsets, missingTail, missingText, partitionsTable, remarkLines } from './recovered-text.ts'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

export async function undelete(session: Session, input: InputOf<typeof undeleteTopic>): Promise<Report> {
  const topic = await undeleteTopic.run(session, input)
  const missing = [missingTail, missingOffsets]
  const head = input.dryRun
    ? `Topic ${topic.name} can be restored. Nothing was changed.`
    : `Topic ${topic.name} was restored.`
  const parts = [head, partitionsTable([topic]), remarkLines(topic).join('\n'), missingText(missing)]
  return {
    json: { ...topic, dryRun: input.dryRun === true, missing },
    text: parts.filter((part) => part !== '').join('\n\n')
  }
}

export async function listDeleted(session: Session): Promise<Report> {
  const json = await listDeletedTopics.run(session, {})
  if (json.topics.length === 0) return { json, text: 'There are no deleted topics that can be restored.' }
  const rows = json.topics.map((one) => [one.name, one.topicId, one.partitions, time(one.deletedMs), time(one.untilMs)])
  return { json, text: table(['topic', 'id', 'partitions', 'deleted', 'restorable until'], rows) }
}
