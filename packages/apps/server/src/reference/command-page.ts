import { sentence } from '@gregor/base/format'
import { defaultCommand } from '@gregor/cli'
import type { Argument, Command, Option } from 'commander'

const commonOptions: ReadonlySet<string> = new Set(['--bootstrap', '--timeout', '--command-config', '--json'])

export function commandReference(program: Command): string {
  return program.commands.map((command) => section(command, program.name())).join('\n')
}

function section(command: Command, above: string): string {
  const isDefault = command.parent !== null && defaultCommand(command.parent) === command
  const path = isDefault ? above : `${above} ${command.name()}`
  const below = command.commands.map((child) => section(child, path))
  const isOnlyGroup = below.length > 0 && command.options.length === 0
  return [...(isOnlyGroup ? [] : [commandText(command, path)]), ...below].join('\n')
}

function commandText(command: Command, path: string): string {
  const usage = [path, ...command.registeredArguments.map(argumentText), '[options]'].join(' ')
  const options = command.options.filter(({ hidden }) => !hidden)
  // The options common to all cluster commands are described once, at the top of the page.
  const onCluster = options.some(({ long }) => long === '--bootstrap')
  const own = options.filter(({ long }) => !onCluster || !commonOptions.has(long ?? ''))
  const common = onCluster ? '- `--bootstrap`, `--timeout`, `--command-config`, `--json`\n' : ''
  const explained = command.registeredArguments.filter((it) => it.description !== '' || it.argChoices !== undefined)
  const list = [
    ...explained.map((argument) => `- \`${argumentText(argument)}\`: ${withDetails(argument)}\n`),
    ...own.map((option) => `- \`${option.flags}\`: ${withDetails(option)}\n`),
    common
  ].join('')
  return `## ${path}\n\n\`${usage}\`\n\n${sentence(command.description())}\n${list === '' ? '' : `\n${list}`}`
}

function argumentText(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`
  return argument.required ? `<${name}>` : `[${name}]`
}

function withDetails(it: Argument | Option): string {
  const details = [
    ...(it.argChoices === undefined ? [] : [`one of ${it.argChoices.join(', ')}`]),
    ...(it.defaultValue === undefined ? [] : [`default ${String(it.defaultValue)}`]),
    ...('envVar' in it && it.envVar !== undefined ? [`environment ${it.envVar}`] : [])
  ].join('; ')
  if (it.description === '') return details
  return details === '' ? it.description : `${it.description} (${details})`
}
