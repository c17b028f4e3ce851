import type { ResultOf } from '@gregor/admin'
import { acceptLoss, lossText, type LostRecords, previewRemoval, removeBroker } from '@gregor/admin/brokers'
import { count } from '@gregor/base/format'
import type { TerminalSession } from '../../terminal-session.ts'
import { drain } from './drain.ts'
import type { Report } from '../../report.ts'

export interface RemoveOptions {
  readonly acceptLoss?: boolean
  readonly dryRun?: boolean
}

export async function remove(session: TerminalSession, id: number, options: RemoveOptions): Promise<Report> {
  if (options.dryRun === true) {
    const json = await previewRemoval.run(session, { id })
    return { json, text: previewText(json) }
  }
  if (options.acceptLoss !== true) {
    const json = await removeBroker.run(session, { id })
    return { json, text: removedText(json) }
  }
  const { lost } = await acceptLoss.run(session, { id })
  const drained = await drain(session, id, { wait: true })
  const lossLines =
    lost.length === 0 ? [] : [`Discarded records in ${count(lost.length, 'partition')}:`, ...lost.map(listed)]
  if (drained.healthy !== true) return { ...drained, text: [...lossLines, drained.text].join('\n') }
  const removed = await removeBroker.run(session, { id })
  return { json: { ...removed, lost }, text: [...lossLines, removedText(removed)].join('\n') }
}

const listed = (lost: LostRecords): string => `- ${lossText(lost)}`

function previewText({ broker: id, up, lost }: ResultOf<typeof previewRemoval>): string {
  if (up)
    return `Broker ${id} is running. \`gregor brokers drain ${id}\` moves all its replicas without losing records.`
  if (lost.length === 0) return `Nothing would be lost by removing broker ${id}. Nothing was changed.`
  const head = `Without broker ${id}, ${count(lost.length, 'partition')} would lose records. Nothing was changed.`
  return [head, ...lost.map(listed)].join('\n')
}

function removedText({ removed: id, voters }: ResultOf<typeof removeBroker>): string {
  if (voters === undefined) return `Broker ${id} was removed.`
  const text = `Broker ${id} was removed from the cluster and the metadata quorum. The voters are now ${voters.join(', ')}.`
  if (voters.length >= 3) return text
  return `${text}\nWith fewer than three voters, the cluster cannot survive the loss of one. Start another node with process.roles=broker,controller; it will become a voter automatically.`
}
