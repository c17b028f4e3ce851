import { type Command, Option } from 'commander'
import { clusterAction, clusterCommand, collectHeader, unescaped, wholeNumber } from './shared.ts'

export function addProduce(program: Command): void {
  const command = clusterCommand(program, 'produce', 'read standard input and write one record per line to a topic')
  withRecordOptions(command.argument('<topic>'))
    .addOption(
      new Option('-a, --acks <acks>', 'the replicas that must acknowledge a record')
        .choices(['all', '1', '0'])
        .default('all')
    )
    .addOption(compressionOption())
    .action(clusterAction(async () => (await import('../commands/produce/produce.ts')).produce))
}

export function withRecordOptions(command: Command): Command {
  return command
    .option(
      '-k, --key-separator <text>',
      'the text between key and value (\\t = tab); by default, the whole line is the value',
      unescaped
    )
    .option('--null-value', 'write empty values as null; in a compacted topic, a null value deletes the key')
    .option('-H, --header <key=value>', 'add a header to every record; may be given several times', collectHeader)
    .option(
      '-p, --partition <number>',
      'write to this partition; by default, the key determines the partition, as in other clients',
      wholeNumber({ max: 2 ** 31 - 1 })
    )
    .addOption(
      new Option('--lines <form>', 'format of the lines; json = {"key", "value", "headers", "partition", "timestamp"}')
        .choices(['text', 'json'])
        .default('text')
    )
}

export const compressionOption = (): Option =>
  new Option('-z, --compression <codec>', 'the compression codec for batches')
    .choices(['none', 'gzip', 'snappy', 'lz4', 'zstd'])
    .default('none')
