import { Argument, type Command } from 'commander'
import { clusterAction, clusterCommand, collectConfig, family } from './shared.ts'

const kindArgument = (): Argument => new Argument('<kind>').choices(['topic', 'broker', 'group'])
const nameArgument = (): Argument =>
  new Argument('<name>', 'name of the topic or group, or id of the broker; "default" means all brokers')

export function addConfigs(program: Command): void {
  const configs = family(program, 'configs', 'describe, set and unset the configs of topics, brokers and groups')
  clusterCommand(configs, 'describe', 'show the configs that are set, and the source of each value')
    .addArgument(kindArgument())
    .addArgument(nameArgument())
    .option('--all', 'include configs that have their default value')
    .action(clusterAction(async () => (await import('../commands/configs.ts')).describe))
  clusterCommand(configs, 'set', 'set configs, without changing others')
    .addArgument(kindArgument())
    .addArgument(nameArgument())
    .addArgument(
      new Argument(
        '<key=value...>',
        'durations and sizes may have a unit, as in retention.ms=7d or retention.bytes=10GiB'
      ).argParser<Record<string, string>>((text, before) => collectConfig(text, before))
    )
    .action(clusterAction(async () => (await import('../commands/configs.ts')).set))
  clusterCommand(configs, 'unset', 'remove configs, so that their defaults apply')
    .addArgument(kindArgument())
    .addArgument(nameArgument())
    .argument('<key...>')
    .action(clusterAction(async () => (await import('../commands/configs.ts')).unset))
}
