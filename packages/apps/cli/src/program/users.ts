import { type Command, Option } from 'commander'
import { clusterAction, clusterCommand, family, wholeNumber } from './shared.ts'

export function addUsers(program: Command): void {
  const users = family(program, 'users', 'list, add and remove SCRAM users')
  clusterCommand(users, 'list', 'list users and their SCRAM mechanisms').action(
    clusterAction(async () => (await import('../commands/users.ts')).list)
  )
  clusterCommand(users, 'add', 'add a user or change a password; reads the password from a prompt or standard input')
    .argument('<name>')
    .addOption(
      new Option('--mechanism <name>', 'the SCRAM mechanism')
        .choices(['SCRAM-SHA-512', 'SCRAM-SHA-256'])
        .default('SCRAM-SHA-512')
    )
    .option(
      '--iterations <count>',
      'the number of hash iterations; more iterations make the password harder to guess',
      wholeNumber({ min: 4096, max: 16_384 }),
      4096
    )
    .action(clusterAction(async () => (await import('../commands/users.ts')).add))
  clusterCommand(users, 'remove', "remove a user and close that user's connections")
    .argument('<name>')
    .action(clusterAction(async () => (await import('../commands/users.ts')).remove))
}
