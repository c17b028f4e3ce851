import type { Command } from 'commander'
import { defaultCommand } from '../../program/default-command.ts'

export interface Choice {
  readonly word: string
  readonly description: string
}

export interface CommandNode {
  /** The subcommand names, separated by spaces. Empty for the program itself. */
  readonly path: string
  readonly description: string
  /** The subcommands, or the valid values of the arguments. */
  readonly words: readonly Choice[]
  readonly options: readonly Choice[]
  /** The options that have a fixed set of values, with one entry for each flag. */
  readonly optionValues: readonly { readonly flag: string; readonly values: readonly string[] }[]
}

export function commandNodes(program: Command, above = ''): CommandNode[] {
  const { commands, registeredArguments } = program
  const options = [...program.options, ...(defaultCommand(program)?.options ?? [])]
  const choices = registeredArguments.flatMap(({ argChoices }) => argChoices ?? [])
  const node: CommandNode = {
    path: above,
    description: program.description(),
    words: [
      ...commands.map((command) => ({ word: command.name(), description: command.description() })),
      ...choices.map((word) => ({ word, description: '' }))
    ],
    options: [
      ...options
        .filter(({ hidden }) => !hidden)
        .flatMap((option) => flagsOf(option).map((word) => ({ word, description: option.description }))),
      { word: '--help', description: 'help for this command' }
    ],
    optionValues: options.flatMap((option) =>
      flagsOf(option).flatMap((flag) => (option.argChoices === undefined ? [] : [{ flag, values: option.argChoices }]))
    )
  }
  const below = commands.map((command) => commandNodes(command, `${above} ${command.name()}`.trim()))
  return [node, ...below.flat()]
}

const flagsOf = ({ short, long }: { readonly short?: string; readonly long?: string }): string[] =>
  [long, short].filter((flag) => flag !== undefined)
