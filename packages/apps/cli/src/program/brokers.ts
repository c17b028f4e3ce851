import { Argument, type Command } from 'commander'
import { clusterAction, clusterCommand, family, wholeNumber } from './shared.ts'

const brokerId = (): Argument =>
  new Argument('<id>', 'node.id of the broker').argParser(wholeNumber({ max: 2 ** 31 - 1 }))

export function addBrokers(program: Command): void {
  const brokers = family(program, 'brokers', 'list, drain and remove brokers')
  clusterCommand(
    brokers,
    'list',
    'list the brokers with their leader and replica counts, and show the active controller and the features',
    {
      isDefault: true
    }
  ).action(clusterAction(async () => (await import('../commands/brokers/list.ts')).list))
  clusterCommand(
    brokers,
    'drain',
    "move all of a broker's replicas to other brokers and show the progress; with --json, print only the current state"
  )
    .addArgument(brokerId())
    .option('--dry-run', 'only check whether the other brokers have enough disk space')
    .option('--no-wait', 'start the drain and return immediately')
    .action(clusterAction(async () => (await import('../commands/brokers/drain.ts')).drain))
  clusterCommand(brokers, 'undrain', 'stop draining a broker, so that it keeps its replicas and accepts new ones')
    .addArgument(brokerId())
    .action(clusterAction(async () => (await import('../commands/brokers/undrain.ts')).undrain))
  clusterCommand(brokers, 'remove', 'unregister a broker that is stopped and has no replicas')
    .addArgument(brokerId())
    .option('--accept-loss', 'discard the records that exist only on this broker, and move its other replicas')
    .option('--dry-run', 'only list the records that would be lost')
    .action(clusterAction(async () => (await import('../commands/brokers/remove.ts')).remove))
}
