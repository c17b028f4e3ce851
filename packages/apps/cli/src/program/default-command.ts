import type { Command } from 'commander'

/** Returns the subcommand that runs if the user specifies none. Commander has no public accessor for it. */
export const defaultCommand = (parent: Command): Command | undefined =>
  parent.commands.find((command) => command.name() === Reflect.get(parent, '_defaultCommandName'))
