import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { parseProperties } from '@gregor/config'
import { settingsAfterMigration } from '@gregor/migrate/io/start'
import { ConfigFileError } from '../config/config-file.ts'
import { decodeConfigFile } from '../config/decode-file.ts'
import type { NodeConfig } from '../config/node-config.ts'
import type { VariableSources } from '../config/variables.ts'
import { type HostConfig, readHostConfig, warnOfCores } from '../host/host-config.ts'
import { warnOfUnserved } from './unserved-directories.ts'

const readFile = (path: string): string => decodeConfigFile(readFileSync(path))

export const configSources: VariableSources = { environment: process.env, readFile }

/**
 * Reads a `server.properties` file. If the file is invalid, prints the problems to standard error and returns
 * undefined. The read is synchronous because the file determines the thread pool size, and an asynchronous read would
 * start the pool too early.
 */
export function readConfigOrExplain(file: string): HostConfig | undefined {
  return readConfigOr(file, (problem) => console.error(problem))
}

/** Reads a `server.properties` file. If it is invalid, passes the problem to `explain` and returns undefined. */
export function readConfigOr(file: string, explain: (problem: string) => void): HostConfig | undefined {
  return readOr(file, explain, (text) => {
    const written = readHostConfig(file, text, configSources)
    const { values } = written.file
    const hasVoters = values['controller.quorum.voters'].length > 0
    const moved = settingsAfterMigration({ ...written.file, cordonedDirs: values['cordoned.log.dirs'], hasVoters })
    const host = moved.size === 0 ? written : readHostConfig(file, text, configSources, moved)
    return {
      ...host,
      warnings: [...host.warnings, ...warnOfUnserved(host), ...warnOfCores(host, availableParallelism())]
    }
  })
}

/** Reads the config file of an Apache Kafka node. The returned config still points to Kafka's own directories. */
export function readKafkaConfig(file: string, explain: (problem: string) => void): NodeConfig | undefined {
  return readOr(file, explain, (text) => {
    const keys = new Set(parseProperties(text).map(({ key }) => key))
    if (keys.has('zookeeper.connect') && !keys.has('process.roles')) {
      throw new Error('this node runs with ZooKeeper. Migrate its cluster to KRaft first, with Kafka 3.9')
    }
    return readHostConfig(file, text, configSources).file
  })
}

function readOr<Config>(
  file: string,
  explain: (problem: string) => void,
  read: (text: string) => Config
): Config | undefined {
  try {
    return read(readFile(file))
  } catch (error) {
    if (error instanceof ConfigFileError) explain(error.message)
    else explain(`${file}: ${unreadable(error as NodeJS.ErrnoException)}`)
    return undefined
  }
}

function unreadable({ code, message }: NodeJS.ErrnoException): string {
  if (code === 'ENOENT') return 'the file does not exist'
  if (code === 'EISDIR') return 'this is a directory'
  if (code === 'EACCES') return 'permission denied'
  return message
}
