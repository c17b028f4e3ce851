import { resolve } from 'node:path'
import type { Command } from 'commander'
import type { ExportOptions } from '../commands/export/export.ts'
import type { ClusterOptions } from '../io/run.ts'
import { clusterCommand, onCluster, wholeNumber } from './shared.ts'

export function addExport(program: Command): void {
  clusterCommand(program, 'export', "write a topic's records to files, including records in tiered storage")
    .argument('<topic>')
    .requiredOption(
      '--parquet',
      'write Parquet files with the columns partition, offset, timestamp, key, value and headers'
    )
    .option('-o, --out <directory>', 'the output directory; default: a directory named after the topic')
    .option(
      '--from <where>',
      'where to start: an offset (17 or offset:17), an age (-1h), or a time (ISO 8601; UTC if no zone is given); default: beginning'
    )
    .option('--to <where>', 'where to stop (exclusive): an offset, an age or a time; default: end')
    .option('-p, --partition <number>', 'only this partition', wholeNumber({ max: 2 ** 31 - 1 }))
    .option('--uncommitted', 'include the records of open and aborted transactions')
    .action((topic: string, options: ClusterOptions & ExportOptions & { readonly out?: string }) =>
      onCluster(options, async (session) => {
        const { exportTopic } = await import('../commands/export/export.ts')
        const { nodeFileSystem: fileSystem } = await import('../io/run-on-file.ts')
        return exportTopic(session, { topic, fileSystem, folder: resolve(options.out ?? topic) }, options)
      })
    )
}
