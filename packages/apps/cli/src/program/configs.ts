import { Argument, type Command } from 'commander'
import type { ResourceKind } from '@gregor/admin/configs'
import type { ClusterOptions } from '../io/run.ts'
import { clusterCommand, collectPair, family, onCluster } from './shared.ts'

const kindArgument = (): Argument => new Argument('<kind>').choices(['topic', 'broker', 'group'])
const nameArgument = (): Argument =>
  new Argument('<name>', 'name of the topic or group, or id of the broker; "default" means all brokers')

export function addConfigs(program: Command): void {
  const configs = family(program, 'configs', 'describe, set and unset the configs of topics, brokers and groups')
  clusterCommand(configs, 'describe', 'show the configs that are set, and the source of each value')
    .addArgument(kindArgument())
    .addArgument(nameArgument())
    .option('--all', 'include configs that have their default value')
    .action((kind: ResourceKind, name: string, options: ClusterOptions & { readonly all?: true }) =>
      onCluster(options, async (session) =>
        (await import('../commands/configs.ts')).describe(session, { kind, name, all: options.all })
      )
    )
  clusterCommand(configs, 'set', 'set configs, without changing others')
    .addArgument(kindArgument())
    .addArgument(nameArgument())
    .addArgument(
      new Argument('<key=value...>').argParser<Record<string, string>>((text, before) => collectPair(text, before))
    )
    .action((kind: ResourceKind, name: string, values: Readonly<Record<string, string>>, options: ClusterOptions) =>
      onCluster(options, async (session) =>
        (await import('../commands/configs.ts')).alter(session, { kind, name, set: values })
      )
    )
  clusterCommand(configs, 'unset', 'remove configs, so that their defaults apply')
    .addArgument(kindArgument())
    .addArgument(nameArgument())
    .argument('<key...>')
    .action((kind: ResourceKind, name: string, keys: readonly string[], options: ClusterOptions) =>
      onCluster(options, async (session) =>
        (await import('../commands/configs.ts')).alter(session, { kind, name, unset: keys })
      )
    )
}
