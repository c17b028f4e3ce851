import { type Command, Option } from 'commander'
import type { LiveOptions } from '../io/migrate-live.ts'
import { adminOption, clusterCommand, onCluster } from './shared.ts'

const onlyLive = new Set(['bootstrap', 'timeout', 'commandConfig', 'fromConfig', 'link', 'linkClient', 'admin'])
const DEFAULT_LINK = 'kafka'

/** `takeOver` implements the command when `--live` is not given. It is passed in because it depends on broker code. */
export function addMigrate(
  program: Command,
  takeOver: (options: Pick<LiveOptions, 'from' | 'dryRun'>) => Promise<number>
): void {
  clusterCommand(program, 'migrate', 'take over the data of a stopped Apache Kafka node, or mirror a running cluster')
    .requiredOption(
      '--from <file>',
      "a Kafka node's server.properties; with --live, this can also be a broker's host:port"
    )
    .option('--dry-run', 'run all checks and report the result without changing anything; works while Kafka is running')
    .option('--live', 'copy a running Kafka cluster to the --bootstrap cluster over a link, or show the progress')
    .addOption(
      new Option('--link [name]', 'with --live: the name of the link').default(DEFAULT_LINK).preset(DEFAULT_LINK)
    )
    .option(
      '--link-client <name>',
      "with --live: the entry in the brokers' gregor.link.clients that holds Kafka's TLS and SASL settings"
    )
    .addOption(adminOption())
    .option('--from-config <file>', 'with --live: like --command-config, but for the Kafka cluster')
    .action(async (options: LiveOptions & { readonly live?: true }, command: Command) => {
      if (options.live === true)
        return onCluster(options, async (session) =>
          (await import('../io/migrate-live.ts')).runMigrateLive(session, options)
        )
      const isStray = (name: string) => onlyLive.has(name) && command.getOptionValueSource(name) === 'cli'
      const stray = command.options.find((option) => isStray(option.attributeName()))
      if (stray !== undefined) command.error(`${stray.long} needs --live`)
      process.exitCode = await takeOver(options)
    })
}
