import type { Command } from 'commander'
import { clusterAction, clusterCommand, family } from './shared.ts'

export function addAcls(program: Command): void {
  const acls = family(program, 'acls', 'list, add and remove ACLs, and check the permissions of a user')
  clusterCommand(acls, 'list', 'list the ACLs')
    .option('--principal <principal>', 'list only the ACLs of this principal')
    .action(clusterAction(async () => (await import('../commands/acls.ts')).list))
  changingCommand(acls, 'add', 'allow or deny operations on a resource').action(
    clusterAction(async () => (await import('../commands/acls.ts')).add)
  )
  changingCommand(acls, 'remove', 'remove ACLs; takes the same arguments as `acls add`').action(
    clusterAction(async () => (await import('../commands/acls.ts')).remove)
  )
  resourceCommand(
    acls,
    'check',
    'check whether a user may perform an operation, and show which rule determines the result; exits with 1 if denied'
  )
    .argument('<principal>', principalHelp)
    .argument('<operation>', operationHelp)
    .option('--host <address>', 'the address from which the user connects', '127.0.0.1')
    .action(clusterAction(async () => (await import('../commands/acls.ts')).check))
}

const principalHelp = 'such as User:alice, or just alice'
const operationHelp = 'such as read, write, create, describe, all'

function resourceCommand(acls: Command, name: string, description: string): Command {
  return clusterCommand(acls, name, description)
    .option('--topic <name>', 'a topic; * = all')
    .option('--group <id>', 'a consumer group; * = all')
    .option('--transactional-id <id>', 'a transactional id; * = all')
    .option('--cluster', 'the cluster itself')
    .option('--delegation-token <id>', 'a delegation token; * = all')
    .option('--user-principal <principal>', 'the owner of delegation tokens, such as User:alice')
}

function changingCommand(acls: Command, name: string, description: string): Command {
  return resourceCommand(acls, name, description)
    .argument('<principal>', `${principalHelp}; User:* = all users`)
    .argument('<operation...>', operationHelp)
    .option('--prefix', 'apply to all resources whose names start with the given name')
    .option('--host <address>', 'only from this IP address, or a range such as 10.0.0.0/8; * = from anywhere', '*')
    .option('--deny', 'deny the operations, even if other ACLs allow them')
}
