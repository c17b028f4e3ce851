import { describeJob, pauseJob, resumeJob } from '@gregor/admin/jobs'
import { checked, fetchCommitted, InvalidInputError, retry, selectPartitions } from '@gregor/client'
import { parseProperties } from '@gregor/config'
import { CommandError } from '../../errors.ts'
import type { Report } from '../../report.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import { type Gateway, handOver } from './hand-over.ts'
import { quoted } from './quoted.ts'
import { SqlClient } from './sql-client.ts'

interface FlinkOptions {
  readonly gateway?: string
  readonly select?: string
  readonly key?: string
  readonly kafkaProperties?: string
}

type Properties = Readonly<Record<string, string>>

export async function flink(
  connect: (url: string) => Gateway,
  session: TerminalSession,
  name: string,
  options: FlinkOptions
): Promise<Report> {
  if (options.key !== undefined && options.select === undefined) throw new InvalidInputError('--key needs --select')
  const properties = await propertiesIn(session, options.kafkaProperties)
  const groupName = properties['group.id'] ?? `flink-${name}`
  const client = new SqlClient(session)
  const translate = async (group: string): Promise<string[]> => {
    const statements = await statementsOf(session, client, showStatement(name, options))
    return statements.map((statement) => withProperties(statement, { ...properties, 'group.id': group }))
  }
  const draft = await translate(groupName)
  if (options.gateway === undefined)
    return { json: { statements: draft }, text: draft.map((text) => `${text};`).join('\n\n') }

  const isQuery = options.select === undefined
  if (isQuery && (await describeJob.run(session, { job: name })).state === 'paused')
    throw new CommandError(
      `${name} is paused, so a Flink job may already have taken over from it. If not, run \`gregor jobs resume ${name}\` first`
    )
  const hasOffsets = await offsetCheck(session, draft)
  // Use a group without committed offsets. Offsets from an earlier job would be mistaken for a checkpoint of this job.
  let group = groupName
  for (let number = 2; await hasOffsets(group); number++) group = `${groupName}-${number}`
  const query = {
    pause: () => pauseJob.run(session, { job: name }),
    resume: () => resumeJob.run(session, { job: name })
  }
  const jobId = await handOver({
    name,
    gateway: connect(options.gateway),
    translate: () => translate(group),
    query: isQuery ? query : undefined,
    hasCheckpoint: () => hasOffsets(group),
    pause: session.pause,
    status: session.status
  })
  const next = isQuery
    ? `\nThe query is paused on Gregor. Drop it, because resuming it would write each result twice.`
    : ''
  return {
    json: { jobId, group },
    text: `The Flink job ${jobId} now writes to ${name}, and commits its offsets to the group ${group}.${next}`
  }
}

function showStatement(name: string, { key, select }: FlinkOptions): string {
  const columns = key?.split(',').map((column) => quoted(column.trim(), '"'))
  return `SHOW FLINK JOB ${quoted(name, '"')}${columns ? ` KEY (${columns.join(', ')})` : ''}${select === undefined ? '' : ` AS ${select}`}`
}

async function statementsOf(session: TerminalSession, client: SqlClient, sql: string): Promise<string[]> {
  const statements: string[] = []
  for await (const replies of client.run(sql, { signal: session.stopping })) {
    for (const reply of replies) {
      if ('error' in reply) throw new CommandError(reply.error.message)
      if ('row' in reply) statements.push(JSON.parse(reply.row[0]!) as string)
    }
  }
  return statements
}

async function propertiesIn(session: TerminalSession, file: string | undefined): Promise<Properties> {
  const chunks: Buffer[] = []
  if (file !== undefined) for await (const chunk of session.input(file)) chunks.push(chunk)
  return Object.fromEntries(parseProperties(Buffer.concat(chunks).toString()).map(({ key, value }) => [key, value]))
}

/** Adds Kafka properties to a table's options. This happens here so that passwords are never sent to the broker. */
export function withProperties(statement: string, properties: Properties): string {
  const start = statement.lastIndexOf('\n) WITH (\n')
  if (!statement.startsWith('CREATE TEMPORARY TABLE') || start < 0) return statement
  const option = (name: string): string => `  ${quoted(`properties.${name}`, "'")} = `
  const own = statement.slice(start, -'\n)'.length).split('\n').slice(2)
  const kept = own.filter((line) => !Object.keys(properties).some((name) => line.startsWith(option(name))))
  const added = Object.entries(properties).map(([name, value]) => `${option(name)}${quoted(value, "'")}`)
  return `${statement.slice(0, start)}\n) WITH (\n${[...kept.map((line) => line.replace(/,$/, '')), ...added].join(',\n')}\n)`
}

/** Also fails if a topic of the job is missing, because Flink's producer might create it with the wrong settings. */
async function offsetCheck(
  session: TerminalSession,
  statements: readonly string[]
): Promise<(group: string) => Promise<boolean>> {
  const { cluster, pause } = session
  const topics = new Set(statements.flatMap((statement) => /^ {2}'topic' = '(.*)',$/m.exec(statement)?.[1] ?? []))
  const partitions = (
    await Promise.all([...topics].map(async (topic) => selectPartitions(topic, await cluster.topic(topic))))
  ).flat()
  return (group) =>
    retry(session, async () => {
      const { errorCode, offsets } = await fetchCommitted(await cluster.coordinator(group, pause), group, {
        partitions
      })
      checked(errorCode, `cannot read the offsets of group ${group}`)
      return offsets.length > 0
    })
}
