import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { BROKERS_DIRECTORY } from '@gregor/log'
import type { HostConfig } from '../host/host-config.ts'

/** Warns about data left by brokers that no longer run on this host, e.g. because `gregor.processes` was lowered. */
export function warnOfUnserved({ file, processes }: Pick<HostConfig, 'file' | 'processes'>): string[] {
  const served = new Set(processes.map(({ config }) => String(config.nodeId)))
  return file.logDirs
    .map((dir) => join(dir, BROKERS_DIRECTORY))
    .filter((directory) => existsSync(directory))
    .flatMap((directory) =>
      readdirSync(directory)
        .filter((name) => /^\d+$/.test(name) && !served.has(name))
        .map((id) => [directory, id] as const)
    )
    .map(
      ([directory, id]) =>
        `${join(directory, id)} contains the data of broker ${id}, which this config does not start. Raise gregor.processes again, ` +
        `or move its replicas to other brokers: \`gregor brokers drain ${id}\`, then \`gregor brokers remove ${id}\`, then delete the directory`
    )
}
