import type { Session } from '@gregor/admin'
import type { ConnectorOffset } from '@gregor/admin/connect'
import { printable } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import { readText } from './config-input.ts'
import { type ClientOptions, ConnectClient, connectorPath } from './connect-client.ts'

const pathOf = (name: string): string => `${connectorPath(name)}/offsets`

export async function show(session: Session, name: string, options: ClientOptions): Promise<Report> {
  const json = await new ConnectClient(session, options).call<{ offsets: ConnectorOffset[] }>('GET', pathOf(name))
  if (json.offsets.length === 0) return { json, text: printable(`connector ${name} has no committed offsets`) }
  if (json.offsets.every(({ partition }) => 'kafka_topic' in partition)) {
    const rows = json.offsets.map(({ partition, offset }) => [
      partition['kafka_topic'] as string,
      partition['kafka_partition'] as number,
      offset?.['kafka_offset'] as number
    ])
    return { json, text: table(['topic', 'partition', 'offset'], rows) }
  }
  const rows = json.offsets.map(({ partition, offset }) => [JSON.stringify(partition), JSON.stringify(offset)])
  return { json, text: table(['partition', 'offset'], rows) }
}

export async function set(
  session: TerminalSession,
  name: string,
  words: readonly string[],
  options: ClientOptions & { readonly file?: string }
): Promise<Report> {
  const { file } = options
  if ((file === undefined) === (words.length === 0))
    throw new InvalidInputError('specify the offsets either as TOPIC:PARTITION=OFFSET or with --file')
  const client = new ConnectClient(session, options)
  // The file is sent as text, so that large numbers keep every digit.
  const body = file === undefined ? { offsets: words.map(sinkOffset) } : (await readText(session, file)).text
  if (file === undefined && (await client.status(name)).type === 'source')
    throw new InvalidInputError(printable(`${name} is a source, so give its offsets with --file`))
  return reportOf(await client.call('PATCH', pathOf(name), body))
}

export async function reset(session: Session, name: string, options: ClientOptions): Promise<Report> {
  return reportOf(await new ConnectClient(session, options).call('DELETE', pathOf(name)))
}

const reportOf = (json: { readonly message: string }): Report => ({ json, text: printable(json.message) })

function sinkOffset(word: string): ConnectorOffset {
  const [, topic, partition, offset] = /^([^:]+):(\d{1,9})=(\d{1,15})$/.exec(word) ?? []
  if (topic === undefined) throw new InvalidInputError(`${word}: expected TOPIC:PARTITION=OFFSET, as in orders:0=1200`)
  return {
    partition: { kafka_topic: topic, kafka_partition: Number(partition) },
    offset: { kafka_offset: Number(offset) }
  }
}
