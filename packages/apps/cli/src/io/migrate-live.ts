import { readFile } from 'node:fs/promises'
import { addressText, asError, parseAddress } from '@gregor/base'
import type { Session } from '@gregor/admin'
import { Cluster, dialWith, InvalidInputError, parseBootstrap } from '@gregor/client'
import { dialAdvice } from './advice.ts'
import { migrateByLink } from '../commands/migrate-live/by-link.ts'
import { clientAddress } from '../commands/migrate-live/kafka-address.ts'
import { type ClusterOptions, securityOf } from './run.ts'
import type { Report } from '../report.ts'

export interface LiveOptions extends ClusterOptions {
  /** The path of a Kafka `server.properties`, or the addresses of Kafka brokers. */
  readonly from: string
  /** Like `commandConfig`, but for the Kafka cluster. */
  readonly fromConfig?: string
  readonly dryRun?: true
  /** The name of the link. */
  readonly link: string
  readonly linkClient?: string
}

export async function runMigrateLive(session: Session, options: LiveOptions): Promise<Report> {
  const { from, fromConfig } = options
  const isAddress = from.split(',').every((part) => parseAddress(part.trim()) !== undefined)
  const bootstrap = isAddress ? from : clientAddress(from, await textOf(from))
  const security = await securityOf(fromConfig, '--from-config')
  const advice = { ...dialAdvice, tls: 'use --from-config to set up TLS' }
  const kafka = new Cluster({
    bootstrap: parseBootstrap(bootstrap, '--from'),
    dial: dialWith({ timeoutMs: options.timeout * 1000, advice, ...security }),
    advice: () =>
      'is Kafka running? Specify one of its brokers with --from HOST:PORT, and TLS or login settings with --from-config'
  })
  try {
    return await migrateByLink(session, kafka, {
      name: options.link,
      bootstrap: kafka.options.bootstrap.map(addressText),
      client: options.linkClient,
      dryRun: options.dryRun === true
    })
  } finally {
    kafka.close()
  }
}

async function textOf(file: string): Promise<string> {
  return readFile(file, 'utf8').catch((cause: unknown) => {
    throw new InvalidInputError(`${file} cannot be read: ${asError(cause).message}`)
  })
}
