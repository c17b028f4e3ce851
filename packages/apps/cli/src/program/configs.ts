import { Argument, type Command } from 'commander'
import type { ResourceKind } from '@gregor/admin/configs'
import type { ClusterOptions } from '../io/run.ts'
import { clusterCommand, collectPair, family, onCluster } from './shared.ts'

const kind = (): Argument => new Argument('<kind>').choices(['topic', 'broker', 'group'])
const name = (): Argument =>
  new Argument('<name>', 'name of the topic or group, or id of the broker; "default" means all brokers')

export function addConfigs(program: Command): void {
  const configs = family(program, 'configs', 'describe, set and unset the configs of topics, brokers and groups')
  clusterCommand(configs, 'describe', 'show the configs that are set, and where')
    .addArgument(kind())
    .addArgument(name())
    .option('--all', 'include configs that have their default value')
    .action((type: ResourceKind, of: string, options: ClusterOptions & { readonly all?: true }) =>
      onCluster(options, async (session) =>
        (await import('../commands/configs/describe.ts')).describeConfigs(
          session,
          { kind: type, name: of },
          options.all === true
        )
      )
    )
  clusterCommand(configs, 'set', 'set configs, without changing others')
    .addArgument(kind())
    .addArgument(name())
    .addArgument(
      new Argument('<key=value...>').argParser<Record<string, string>>((text, before) => collectPair(text, before))
    )
    .action((type: ResourceKind, of: string, values: Readonly<Record<string, string>>, options: ClusterOptions) =>
      onCluster(options, async (session) =>
        (await import('@gregor/admin/configs')).alterConfigs(
          session,
          { kind: type, name: of },
          { set: values, unset: [] }
        )
      )
    )
  clusterCommand(configs, 'unset', 'remove configs, so that their defaults apply')
    .addArgument(kind())
    .addArgument(name())
    .argument('<key...>')
    .action((type: ResourceKind, of: string, keys: readonly string[], options: ClusterOptions) =>
      onCluster(options, async (session) =>
        (await import('@gregor/admin/configs')).alterConfigs(
          session,
          { kind: type, name: of },
          { set: {}, unset: keys }
        )
      )
    )
}
