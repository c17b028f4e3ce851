import { type Command, Option } from 'commander'
import type { ClusterOptions } from '../io/run.ts'
import { clusterCommand, family, onCluster, wholeNumber } from './shared.ts'

export function addUsers(program: Command): void {
  const users = family(program, 'users', 'list, add and remove the users that log in by SCRAM')
  clusterCommand(users, 'list', 'list users, and the mechanisms by which they can log in').action(
    (options: ClusterOptions) =>
      onCluster(options, async (session) => (await import('../commands/users.ts')).list(session))
  )
  clusterCommand(users, 'add', 'add a user, or change the password; it is typed, or read from standard input')
    .argument('<name>')
    .addOption(
      new Option('--mechanism <name>', 'how the user logs in')
        .choices(['SCRAM-SHA-512', 'SCRAM-SHA-256'])
        .default('SCRAM-SHA-512')
    )
    .option(
      '--iterations <count>',
      'how much work it is to try a password',
      wholeNumber({ min: 4096, max: 16_384 }),
      4096
    )
    .action((name: string, options: ClusterOptions) =>
      onCluster(options, async (session) =>
        (await import('../commands/users.ts')).add(session, { ...options, user: name })
      )
    )
  clusterCommand(users, 'remove', 'remove a user, and end the connections')
    .argument('<name>')
    .action((name: string, options: ClusterOptions) =>
      onCluster(options, async (session) => (await import('../commands/users.ts')).remove(session, name))
    )
}
