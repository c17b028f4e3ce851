import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { addressText, asError, parseAddress } from '@gregor/base'
import type { Session } from '@gregor/admin'
import { Cluster, dialWith, InvalidInputError, parseBootstrap } from '@gregor/client'
import { dialAdvice } from './advice.ts'
import { CommandError } from '../errors.ts'
import { migrateByLink } from '../commands/migrate-live/by-link.ts'
import { clientAddress } from '../commands/migrate-live/kafka-address.ts'
import { migrateLive } from '../commands/migrate-live/mirror.ts'
import { type ClusterOptions, securityOf } from './run.ts'
import type { Report } from '../report.ts'

export interface LiveOptions extends ClusterOptions {
  /** The path of a Kafka `server.properties`, or the addresses of Kafka brokers. */
  readonly from: string
  /** Like `commandConfig`, but for the Kafka cluster. */
  readonly fromConfig?: string
  readonly output: string
  readonly dryRun?: true
  /** The name of the link. If it is omitted, the command sets up MirrorMaker. */
  readonly link?: string
  readonly linkClient?: string
}

export async function runMigrateLive(session: Session, options: LiveOptions): Promise<Report> {
  const { from, fromConfig, commandConfig, output } = options
  const isAddress = from.split(',').every((part) => parseAddress(part.trim()) !== undefined)
  const bootstrap = isAddress ? from : clientAddress(from, await textOf(from))
  const client = await textOf(fromConfig)
  const security = await securityOf(fromConfig, '--from-config')
  const advice = { ...dialAdvice, tls: 'use --from-config to set up TLS' }
  const kafka = new Cluster({
    bootstrap: parseBootstrap(bootstrap, '--from'),
    dial: dialWith({ timeoutMs: options.timeout * 1000, advice, ...security }),
    advice: () =>
      'is Kafka running? Specify one of its brokers with --from HOST:PORT, and TLS or login settings with --from-config'
  })
  try {
    if (options.link !== undefined) {
      const addresses = kafka.options.bootstrap.map(addressText)
      const link = { name: options.link, client: options.linkClient, dryRun: options.dryRun === true }
      return await migrateByLink(session, kafka, { ...link, bootstrap: addresses })
    }
    return await migrateLive(
      { ...session, kafka, gregor: session.cluster },
      {
        kafka: { bootstrap, client },
        gregor: { bootstrap: options.bootstrap, client: await textOf(commandConfig) },
        path: output,
        existing: existsSync(output) ? await textOf(output) : undefined,
        create: options.dryRun === true ? undefined : (text) => create(output, text)
      }
    )
  } finally {
    kafka.close()
  }
}

async function textOf(file: string | undefined): Promise<string> {
  if (file === undefined) return ''
  return readFile(file, 'utf8').catch((cause: unknown) => {
    throw new InvalidInputError(`${file} cannot be read: ${asError(cause).message}`)
  })
}

/** Only the owner may read the file, because it can contain passwords. */
async function create(file: string, text: string): Promise<void> {
  await writeFile(file, text, { flag: 'wx', mode: 0o600 }).catch((cause: unknown) => {
    throw new CommandError(`${file} cannot be written: ${asError(cause).message}; choose another file with --output`)
  })
}
