import type { InputOf, Session } from '@gregor/admin'
import { listTopics } from '@gregor/admin/topics'
import { count } from '@gregor/base/format'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

export async function list(session: Session, input: InputOf<typeof listTopics>): Promise<Report> {
  const { topics, omitted } = await listTopics.run(session, input)
  const rows = topics.map((it) => [it.name, it.partitions, it.replicationFactor, it.underReplicated, it.offline])
  const text =
    topics.length === 0
      ? 'There are no topics. `gregor topics create NAME` creates one.'
      : table(['topic', 'partitions', 'replicas', 'under-replicated', 'offline'], rows)
  const note = omitted === 0 ? '' : `\n${count(omitted, 'internal topic')} not shown; add --internal to include them.`
  return { json: { topics }, text: `${text}${note}` }
}
