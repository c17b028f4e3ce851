import type { Command } from 'commander'
import type { LiveOptions } from '../io/migrate-live.ts'
import { clusterCommand, onCluster } from './shared.ts'

const onlyLive = new Set(['bootstrap', 'timeout', 'commandConfig', 'fromConfig', 'output'])

/** `takeOver` is the command without `--live`, which needs the code of a broker. It resolves with the exit code. */
export function addMigrate(
  program: Command,
  takeOver: (options: Pick<LiveOptions, 'from' | 'dryRun'>) => Promise<number>
): void {
  clusterCommand(
    program,
    'migrate',
    'take over the folders of a stopped Apache Kafka node, or mirror a running cluster'
  )
    .requiredOption('--from <file>', 'the server.properties of a Kafka node; with --live also host:port of a broker')
    .option('--dry-run', 'check everything and say what would be, without building anything; works while Kafka runs')
    .option('--live', 'prepare MirrorMaker 2 to copy Kafka to the cluster at --bootstrap, or say how far it is')
    .option('--from-config <file>', 'with --live: as --command-config, for Kafka')
    .option('--output <file>', "with --live: MirrorMaker's file, which is never overwritten", 'mm2.properties')
    .action(async (options: LiveOptions & { readonly live?: true }, command: Command) => {
      if (options.live === true) {
        await onCluster(options, async (session) =>
          (await import('../io/migrate-live.ts')).runMigrateLive(session, options)
        )
        return
      }
      const stray = command.options.find(
        (option) =>
          onlyLive.has(option.attributeName()) && command.getOptionValueSource(option.attributeName()) === 'cli'
      )
      if (stray !== undefined) command.error(`${stray.long} needs --live`)
      process.exitCode = await takeOver(options)
    })
}
