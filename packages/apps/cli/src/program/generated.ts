import { Argument, type Command, InvalidArgumentError, Option } from 'commander'
import type { InputField, Operation } from '@gregor/admin'
import type { Schema } from '@gregor/admin/schema'
import type { ClusterOptions } from '../io/run.ts'
import { adminOption, clusterCommand, collectPair, family, onCluster } from './shared.ts'

/** Generates a command for each operation that lacks one. Path fields become arguments. Other fields become options. */
export async function addGeneratedCommands(program: Command, operations?: readonly Operation[]): Promise<void> {
  // The admin package is large, so it is loaded only if a generated command may be needed.
  const { routeOf } = await import('@gregor/admin')
  for (const operation of operations ?? (await import('@gregor/admin/operations')).operations) {
    const { fields } = routeOf(operation)
    const words = operation.name.split(' ')
    let parent = program
    for (const [index, word] of words.entries()) {
      const known = parent.commands.find((command) => command.name() === word)
      // A command that takes arguments handles its nested operations itself, because a subcommand could shadow an
      // argument.
      if (known !== undefined && known.registeredArguments.length > 0) break
      const isLast = index === words.length - 1
      parent =
        known ?? (isLast ? generate(parent, word, operation, fields) : family(parent, word, `commands for ${word}`))
    }
  }
}

function generate(parent: Command, word: string, operation: Operation, fields: readonly InputField[]): Command {
  const command = clusterCommand(parent, word, helpText(operation.summary))
  const inPath = fields.filter((field) => field.in === 'path')
  const flags = fields.filter((field) => field.in !== 'path')
  for (const field of inPath) command.addArgument(argumentOf(field))
  for (const field of flags) command.addOption(optionOf(field))
  if (operation.runsOn !== undefined) command.addOption(adminOption())
  return command.action(() => {
    // Include the parent command's options, because the parent consumes any option that both commands define.
    const options = command.optsWithGlobals<ClusterOptions & Readonly<Record<string, unknown>>>()
    return onCluster(options, async (session) => {
      const given = Object.fromEntries([
        ...inPath.map(({ name }, index) => [name, command.processedArgs[index] as unknown] as const),
        ...flags.map(({ name }) => [name, options[name]] as const)
      ])
      const { validate } = await import('@gregor/admin')
      const input = validate(operation.input, given, { allowsQuotedNumbers: true })
      const json = await operation.run(session, input as never)
      return { json, text: (await import('../format/operation-text.ts')).operationText(operation, input, json) }
    })
  })
}

function argumentOf({ name, schema }: InputField): Argument {
  const ellipsis = schema.type === 'array' ? '...' : ''
  const argument = new Argument(`<${dashed(name)}${ellipsis}>`, helpText(schema.description))
  return schema.enum === undefined ? argument : argument.choices(schema.enum)
}

function optionOf({ name, schema, isRequired }: InputField): Option {
  const { type, items, additionalProperties } = schema
  const option = (value: string, note = ''): Option => {
    const help = [helpText(schema.description), note].filter((part) => part !== '').join('; ')
    return new Option(`--${dashed(name)}${value}`, help).makeOptionMandatory(isRequired)
  }
  const repeatable = 'may be given several times'
  if (type === 'boolean') return isRequired ? option(' <true|false>').argParser(parsedJson) : option('')
  if (schema.enum !== undefined) return option(' <value>').choices(schema.enum)
  if (additionalProperties !== undefined)
    return option(' <key=value>', repeatable).argParser<Record<string, string>>(collectPair)
  const item = items ?? schema
  const placeholder = isStructured(item) ? ' <json>' : item.type === 'integer' ? ' <number>' : ' <value>'
  const parse = (text: string): unknown => (isStructured(item) ? parsedJson(text) : text)
  if (items === undefined) return option(placeholder).argParser(parse)
  // Only numbers are split, because a string may contain a comma.
  const isNumeric = item.type === 'integer' || item.type === 'number'
  const append = (text: string, before: unknown[] | undefined): unknown[] => [
    ...(before ?? []),
    ...(isNumeric ? text.split(',') : [parse(text)])
  ]
  return option(placeholder, isNumeric ? 'may be a comma-separated list or given several times' : repeatable).argParser(
    append
  )
}

const isStructured = ({ type, anyOf = [] }: Schema): boolean =>
  type === 'object' || type === 'array' || anyOf.some(isStructured)

function parsedJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new InvalidArgumentError('Expected JSON.')
  }
}

const dashed = (name: string): string => name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)

/** Help texts start in lower case and have no final period. */
const helpText = (sentence = ''): string =>
  sentence.replace(/^[A-Z](?![A-Z])/, (letter) => letter.toLowerCase()).replace(/\.$/, '')
