import type { Command } from 'commander'

/** The subcommand that runs when none is named. Commander keeps its name to itself. */
export const defaultCommand = (parent: Command): Command | undefined =>
  parent.commands.find((command) => command.name() === Reflect.get(parent, '_defaultCommandName'))
