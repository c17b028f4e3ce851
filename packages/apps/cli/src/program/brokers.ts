import { Argument, type Command } from 'commander'
import type { DrainOptions } from '../commands/brokers/drain.ts'
import type { RemoveOptions } from '../commands/brokers/remove.ts'
import type { ClusterOptions } from '../io/run.ts'
import { clusterCommand, family, onCluster, wholeNumber } from './shared.ts'

const brokerId = (): Argument =>
  new Argument('<id>', 'node.id of the broker').argParser(wholeNumber({ max: 2 ** 31 - 1 }))

export function addBrokers(program: Command): void {
  const brokers = family(program, 'brokers', 'list, drain and remove brokers')
  clusterCommand(brokers, 'list', 'list the brokers, with the active controller, leaders, replicas and features', {
    isDefault: true
  }).action((options: ClusterOptions) =>
    onCluster(options, async (session) => (await import('../commands/brokers/list.ts')).list(session))
  )
  clusterCommand(
    brokers,
    'drain',
    'move all replicas of a broker to other brokers and show the progress; with --json, print only the current state'
  )
    .addArgument(brokerId())
    .option('--dry-run', 'only check whether other brokers have enough space')
    .option('--no-wait', 'start the drain and return immediately')
    .action((id: number, options: ClusterOptions & DrainOptions) =>
      onCluster(options, async (session) => (await import('../commands/brokers/drain.ts')).drain(session, id, options))
    )
  clusterCommand(brokers, 'undrain', 'stop draining a broker, so that it keeps its replicas and accepts new ones')
    .addArgument(brokerId())
    .action((id: number, options: ClusterOptions) =>
      onCluster(options, async (session) => (await import('../commands/brokers/undrain.ts')).undrain(session, id))
    )
  clusterCommand(brokers, 'remove', 'unregister a broker that is stopped and has no replicas')
    .addArgument(brokerId())
    .option('--accept-loss', 'discard the records that only this broker has, and move its other replicas')
    .option('--dry-run', 'only list the records that would be lost')
    .action((id: number, options: ClusterOptions & RemoveOptions) =>
      onCluster(options, async (session) =>
        (await import('../commands/brokers/remove.ts')).remove(session, id, options)
      )
    )
}
